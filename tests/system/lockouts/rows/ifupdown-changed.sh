# The address moves to a bridge, with a wrong network.
before() {
    with_address
    manifest <<'END'
- file:
    - /etc/network/interfaces:
        ensure: present
        content: |
          auto lo br0
          iface lo inet loopback
          iface eth0 inet manual
          iface br0 inet static
            bridge_ports eth0
            bridge_fd 0
            address 192.0.3.2/24
            gateway 192.0.3.1
- service:
    - networking: {ensure: running, subscribe: ["file#/etc/network/interfaces"]}
END
}
