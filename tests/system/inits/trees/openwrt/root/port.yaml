ccm:
  resources:
    - uci:
        - "dropbear.@dropbear[0]": {options: {Port: 2222}}
    - file:
        - /etc/banner: {ensure: absent}
        - /etc/site/key: {ensure: present, parents: true, content: new, mode: "0600"}
        - /etc/hosts: {ensure: present, content: "127.0.0.1 localhost gate\n", mode: "0640"}
    - service:
        - dropbear: {on_change: reload, subscribe: ["uci#dropbear.*"]}
