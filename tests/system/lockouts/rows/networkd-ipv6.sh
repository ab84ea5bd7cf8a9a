# A machine without IPv4 stops to accept router advertisements, and gets a wrong prefix.
address=$slaac
before() {
    echo IPv6AcceptRA=yes | with_networkd
    manifest <<'END'
- file:
    - /etc/systemd/network/50-lan.network:
        ensure: present
        content: |
          [Match]
          Name=eth0
          [Network]
          IPv6AcceptRA=no
          Address=2001:db8:1::2/64
          Gateway=2001:db8:1::1
- service:
    - systemd-networkd: {ensure: running, subscribe: ["file#/etc/systemd/network/50-lan.network"]}
END
}
