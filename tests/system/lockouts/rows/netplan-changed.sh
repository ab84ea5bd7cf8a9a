# The address moves to a bridge, with a wrong gateway. `netplan apply` never removes a bridge.
before() {
    printf 'addresses: [192.0.2.2/24]\nroutes: [{to: default, via: 192.0.2.1}]\n' | with_netplan
    manifest <<'END'
- file:
    - /etc/netplan/50-lan.yaml:
        ensure: present
        content: |
          network:
            version: 2
            ethernets:
              eth0: {}
            bridges:
              br0:
                interfaces: [eth0]
                addresses: [192.0.2.2/24]
                routes: [{to: default, via: 192.0.2.254}]
- exec:
    - netplan apply: {refreshonly: true, subscribe: ["file#/etc/netplan/50-lan.yaml"]}
END
}
