# New files put the card into a bridge that has no address. networkd never removes a bridge.
before() {
    printf 'Address=192.0.2.2/24\nGateway=192.0.2.1\n' | with_networkd
    manifest <<'END'
- file:
    - /etc/systemd/network/10-br0.netdev:
        ensure: present
        mode: "0644"
        content: |
          [NetDev]
          Name=br0
          Kind=bridge
    - /etc/systemd/network/10-port.network:
        ensure: present
        mode: "0644"
        content: |
          [Match]
          Name=eth0
          [Network]
          Bridge=br0
- service:
    - systemd-networkd:
        ensure: running
        subscribe: ["file#/etc/systemd/network/10-br0.netdev", "file#/etc/systemd/network/10-port.network"]
END
}
