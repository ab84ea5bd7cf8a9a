ccm:
  resources:
    - line:
        - /etc/network/interfaces: {pattern: "address ", line: "    address 192.168.9.1/24"}
    - service:
        - networking: {subscribe: ["line#/etc/network/interfaces"]}
