# A new profile with a wrong network takes the card. After the undo, its name is unknown.
before() {
    printf '[ipv4]\nmethod=manual\naddress1=192.0.2.2/24,192.0.2.1\n' | with_networkmanager
    manifest <<'END'
- file:
    - /etc/NetworkManager/system-connections/office.nmconnection:
        ensure: present
        mode: "0600"
        content: |
          [connection]
          id=office
          type=ethernet
          interface-name=eth0
          [ipv4]
          method=manual
          address1=192.0.3.2/24,192.0.3.1
- exec:
    - sh -c "nmcli connection reload && nmcli connection up office":
        refreshonly: true
        subscribe: ["file#/etc/NetworkManager/system-connections/office.nmconnection"]
END
}
after() { [ "$(nmcli -get-values GENERAL.CONNECTION device show eth0)" = lan ] || fail "eth0 does not have its old profile"; }
