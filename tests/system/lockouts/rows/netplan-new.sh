# A new file sends all answers through a routing table with a wrong gateway.
before() {
    printf 'addresses: [192.0.2.2/24]\nroutes: [{to: default, via: 192.0.2.1}]\n' | with_netplan
    manifest <<'END'
- file:
    - /etc/netplan/60-uplink.yaml:
        ensure: present
        mode: "0600"
        content: |
          network:
            version: 2
            ethernets:
              eth0:
                routes: [{to: default, via: 192.0.2.254, table: 7}]
                routing-policy: [{from: 192.0.2.2, table: 7}]
- exec:
    - netplan apply: {refreshonly: true, subscribe: ["file#/etc/netplan/60-uplink.yaml"]}
END
}
