# Commands of a trial change addresses, routes of all kinds and tables, and routing rules, for IPv4 and IPv6.
# Right: `ip` shows the same as before the trial.
# Tier: slow
. "$LIB/trial.sh"
operator && address
ip -batch - <<'EOF' || fail setup
address add 192.0.2.3/24 dev lan label lan:1
address add 10.0.0.1 peer 10.0.0.2/32 dev lan
address add 2001:db8::2/64 dev lan
route add 198.51.100.1 dev lan scope link
route add 198.51.100.0/25 via 198.51.100.1 src 192.0.2.3 metric 7 mtu 1300
route add 198.51.100.128/25 via 198.18.0.1 dev lan onlink table 1000 proto static
route add 198.19.0.0/16 nexthop via 192.0.2.8 nexthop via 192.0.2.9 weight 2
route add blackhole 10.9.0.0/16
route add unreachable 2001:db8:9::/48
route add ::/0 via fe80::1 dev lan
route add 2001:db8:1::/48 nexthop via 2001:db8::8 nexthop via 2001:db8::9
rule add from 192.0.2.3 fwmark 3 lookup 1000 pref 100
rule add not iif gone lookup 1000 pref 101
EOF
ip -6 rule add to 2001:db8:5::/48 lookup 1000 pref 100
is_ready() { [ -z "$(ip -o address show tentative)" ]; }
view() { within 10 is_ready; { ip -o address; ip route show table all; ip -4 rule; ip -6 rule; } | sort; }
is_taken_back view 'ip address flush dev lan; ip -4 route flush table all; ip -6 route flush table main; ip rule flush; ip -6 rule flush'
is_taken_back view 'ip route replace default via 192.0.2.254; ip route del 192.0.2.0/24; ip route add prohibit 203.0.113.0/24 table 5
    ip address add 203.0.113.9/24 dev lan; ip address add 2001:db8:7::2/64 dev lan; ip rule del pref 0
    ip rule add blackhole pref 5; ip -6 rule add prohibit pref 5; ip -6 route replace default via fe80::9 dev lan'
reachable || fail "the operator is locked out"
