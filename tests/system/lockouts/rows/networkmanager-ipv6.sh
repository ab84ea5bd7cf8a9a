# A machine without IPv4 changes how it makes its address from router advertisements.
address=$slaac
before() {
    printf '[ipv4]\nmethod=disabled\n[ipv6]\nmethod=auto\naddr-gen-mode=eui64\n' | with_networkmanager
    manifest <<'END'
- line:
    - /etc/NetworkManager/system-connections/lan.nmconnection: {line: addr-gen-mode=stable-privacy, pattern: ^addr-gen-mode=}
- exec:
    - sh -c "nmcli connection reload && nmcli connection up lan":
        refreshonly: true
        subscribe: ["line#/etc/NetworkManager/system-connections/lan.nmconnection"]
END
}
