# A wrong gateway. NetworkManager writes the profile on behalf of nmcli.
boots=yes
before() {
    printf '[ipv4]\nmethod=manual\naddress1=192.0.2.2/24,192.0.2.1\n' | with_networkmanager
    manifest <<'END'
- exec:
    - nmcli connection modify lan ipv4.gateway 192.0.2.254: {undo: "true"}
    - nmcli connection up lan: {undo: "true"}
END
}
after() { [ "$(nmcli -g ipv4.gateway connection show lan)" = 192.0.2.1 ] || fail "NetworkManager has the new profile"; }
