# A good change is confirmed. It stays, and so does what somebody changes by hand during the trial.
ends=kept
flags=--reboot-if-needed
before() {
    with_address
    manifest <<'END'
- file:
    - /etc/nftables.conf:
        ensure: present
        content: |
          flush ruleset
          table inet filter {
            chain input {
              type filter hook input priority filter; policy drop;
              tcp dport 22 accept
            }
          }
- service:
    - nftables: {ensure: running, enable: true, subscribe: ["file#/etc/nftables.conf"]}
END
}
during() {
    ip address add 198.51.100.2/24 dev eth0
    nft add rule inet filter input tcp dport 80 accept
    network >network.before
}
after() {
    grep -q 'policy drop' /etc/nftables.conf || fail "the old file is back"
    systemctl --quiet is-active nftables || fail "nftables was stopped"
    [ ! -e /etc/systemd/system/ccm-undo.service ] || fail "the service of the trial has stayed"
}
