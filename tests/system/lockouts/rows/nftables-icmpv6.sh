# A firewall allows ssh but not ICMPv6. Logins over IPv6 would work until the neighbour cache expires,
# and the operator would confirm.
address=2001:db8::2
before() {
    with_ipv6_address
    # The cache must not expire by chance.
    echo 300 >/proc/sys/net/ipv6/neigh/eth0/delay_first_probe_time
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
