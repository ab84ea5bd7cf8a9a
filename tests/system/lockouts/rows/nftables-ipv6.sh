# The first firewall of a machine without IPv4 allows ssh only over IPv4.
address=2001:db8::2
before() {
    with_ipv6_address
    manifest <<'END'
- file:
    - /etc/nftables.conf:
        ensure: present
        content: |
          flush ruleset
          table inet filter {
            chain input {
              type filter hook input priority filter; policy drop;
              ip saddr 203.0.113.0/24 tcp dport 22 accept
            }
          }
- service:
    - nftables: {ensure: running, enable: true, subscribe: ["file#/etc/nftables.conf"]}
END
}
