# DHCP gives way to a fixed address in a wrong network.
address=$dhcp
before() {
    printf '[ipv4]\nmethod=auto\n' | with_networkmanager
    manifest <<'END'
- file:
    - /etc/NetworkManager/system-connections/lan.nmconnection:
        ensure: present
        content: |
          [connection]
          id=lan
          type=ethernet
          interface-name=eth0
          [ipv4]
          method=manual
          address1=192.0.3.2/24,192.0.3.1
- exec:
    - sh -c "nmcli connection reload && nmcli connection up lan":
        refreshonly: true
        subscribe: ["file#/etc/NetworkManager/system-connections/lan.nmconnection"]
END
}
