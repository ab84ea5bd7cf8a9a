# A new file replaces DHCP by a fixed address in a wrong network.
address=$dhcp
before() {
    echo 'dhcp4: true' | with_netplan
    manifest <<'END'
- file:
    - /etc/netplan/60-fixed.yaml:
        ensure: present
        mode: "0600"
        content: |
          network:
            version: 2
            ethernets:
              eth0:
                dhcp4: false
                addresses: [192.0.3.2/24]
                routes: [{to: default, via: 192.0.3.1}]
- exec:
    - netplan apply: {refreshonly: true, subscribe: ["file#/etc/netplan/60-fixed.yaml"]}
END
}
