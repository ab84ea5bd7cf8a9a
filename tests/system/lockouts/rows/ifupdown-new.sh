# A first drop-in adds a second address, and a route that takes the answers to the operator away.
before() {
    with_address
    manifest <<'END'
- file:
    - /etc/network/interfaces.d/storage:
        ensure: present
        content: |
          auto eth0:1
          iface eth0:1 inet static
            address 198.51.100.2/24
            up ip route add 203.0.113.0/24 via 198.51.100.1
- service:
    - networking: {ensure: running, subscribe: ["file#/etc/network/interfaces.d/storage"]}
END
}
