ccm:
  resources:
    - uci:
        - "firewall.@zone[name=lan]": {options: {input: DROP}}
    - service:
        - firewall: {on_change: reload, subscribe: ["uci#firewall.*"]}
