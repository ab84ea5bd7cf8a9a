# A wrong gateway.
before() {
    printf 'Address=192.0.2.2/24\nGateway=192.0.2.1\n' | with_networkd
    manifest <<'END'
- file:
    - /etc/systemd/network/50-lan.network:
        ensure: present
        content: |
          [Match]
          Name=eth0
          [Network]
          Address=192.0.2.2/24
          Gateway=192.0.2.254
- service:
    - systemd-networkd: {ensure: running, subscribe: ["file#/etc/systemd/network/50-lan.network"]}
END
}
