ccm:
  resources:
    - uci:
        - network.lan: {kind: interface, options: {ipaddr: 192.168.9.1, netmask: 255.255.255.0}}
    - service:
        - network: {on_change: reload, subscribe: ["uci#network.*"]}
