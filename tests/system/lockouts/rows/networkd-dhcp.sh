# A first drop-in ignores the gateway of the DHCP server.
address=$dhcp
before() {
    echo DHCP=ipv4 | with_networkd
    manifest <<'END'
- file:
    - /etc/systemd/network/50-lan.network.d/routes.conf:
        ensure: present
        parents: true
        mode: "0644"
        content: |
          [DHCPv4]
          UseGateway=no
- exec:
    - networkctl reload: {refreshonly: true, subscribe: ["file#/etc/systemd/network/50-lan.network.d/routes.conf"]}
END
}
