# A wrong gateway.
before() {
    printf '[ipv4]\nmethod=manual\naddress1=192.0.2.2/24,192.0.2.1\n' | with_networkmanager
    manifest <<'END'
- line:
    - /etc/NetworkManager/system-connections/lan.nmconnection: {line: "address1=192.0.2.2/24,192.0.2.254", pattern: ^address1=}
- exec:
    - sh -c "nmcli connection reload && nmcli connection up lan":
        refreshonly: true
        subscribe: ["line#/etc/NetworkManager/system-connections/lan.nmconnection"]
END
}
