# Only commands change the address, and the manifest does not say how to take them back.
ccm:
  resources:
    - exec:
        - defaults: {undo: "true"}
        - uci set network.lan.ipaddr=192.168.9.1: {}
        - uci commit network: {}
        - /etc/init.d/network reload: {}
