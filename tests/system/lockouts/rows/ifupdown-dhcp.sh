# DHCP gives way to a fixed address, with a wrong gateway.
address=$dhcp
before() {
    echo 'iface eth0 inet dhcp' | with_ifupdown
    manifest <<'END'
- file:
    - /etc/network/interfaces:
        ensure: present
        content: |
          auto lo eth0
          iface lo inet loopback
          iface eth0 inet static
            address 192.0.2.2/24
            gateway 192.0.2.254
- service:
    - networking: {ensure: running, subscribe: ["file#/etc/network/interfaces"]}
END
}
