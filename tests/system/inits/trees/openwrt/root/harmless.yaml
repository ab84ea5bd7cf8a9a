ccm:
  resources:
    - uci:
        - "firewall.@rule[name=Kept]": {options: {src: wan, proto: tcp, dest_port: 8443, target: ACCEPT}}
    - service:
        - firewall: {on_change: reload, subscribe: ["uci#firewall.*"]}
