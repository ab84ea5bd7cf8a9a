# A machine without IPv4 gets a wrong prefix.
address=2001:db8::2
before() {
    with_ipv6_address
    manifest <<'END'
- file:
    - /etc/network/interfaces:
        ensure: present
        content: |
          auto lo eth0
          iface lo inet loopback
          iface eth0 inet6 static
            address 2001:db8:1::2/64
            gateway 2001:db8:1::1
- service:
    - networking: {ensure: running, subscribe: ["file#/etc/network/interfaces"]}
END
}
