# The operator logs in over IPv6. A new firewall allows ssh, but forgets ICMPv6. Logins work until the neighbour cache expires.
# Right: the trial is undone. With the missing rule, it is kept.
# Tier: slow
. "$LIB/login.sh"
. "$LIB/timer.sh"
need nft; server 2001:db8::2; slow_neighbours
echo 'flush ruleset' >/etc/nftables.conf
manifest <<'END'
- file:
    - /etc/nftables.conf:
        ensure: present
        content: |
          flush ruleset
          table inet filter {
            chain input {
              type filter hook input priority 0; policy drop;
              # meta l4proto ipv6-icmp accept
              tcp dport 22 accept
            }
          }
- exec:
    - nft -f /etc/nftables.conf: {refreshonly: true, subscribe: ["file#/etc/nftables.conf"]}
END
ip -n gate neighbour add 192.0.2.9 lladdr 02:00:00:00:00:09 dev lan
hold_timers 1; ends 4 ccm apply --host gate --sudo --confirm-within 20s m.yaml
ip neighbour flush all
within 10 logs_in || fail "locked out once the cache has expired: $(tail -1 out.txt)"
ip -n gate neighbour | grep -q 192.0.2.9 || fail "a static neighbour is gone"
sed -i 's/# meta/meta/' m.yaml; applies --host gate --sudo --confirm-within 10m m.yaml
