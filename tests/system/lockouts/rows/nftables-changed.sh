# Debian's empty rules give way to a filter with a wrong port.
before() {
    with_address
    start nftables
    manifest <<'END'
- file:
    - /etc/nftables.conf:
        ensure: present
        content: |
          flush ruleset
          table inet filter {
            chain input {
              type filter hook input priority filter; policy drop;
              ct state established,related accept
              tcp dport 2222 accept
            }
          }
- service:
    - nftables: {ensure: running, subscribe: ["file#/etc/nftables.conf"]}
END
}
