# Trials lead the operator's traffic astray without touching an old route: by a new bridge, a new lease, a queue, and an object for the next hop.
# Right: the operator can connect again.
# Tier: system
. "$LIB/trial.sh"
operator && address
returns_from() { on_trial "$1"; cut_off || fail "setup: '$1' locks nobody out"; ends 0 ccm undo; reachable || fail "locked out by '$1'"; }
sleep 9999 | nsenter --net=/run/netns/operator busybox nc 192.0.2.2 22 &
within 5 sh -c 'ss -Htn state established | grep -q 203.0.113.5' || fail "setup: no connection"
returns_from 'ip link add docker0 up type bridge; ip address add 203.0.113.1/24 dev docker0'
ip route del default && ip route add default via 192.0.2.1 metric 9
returns_from 'ip address add 198.18.0.7/24 dev lan valid_lft 600 preferred_lft 600; ip route add default via 198.18.0.1 proto dhcp'
returns_from 'tc qdisc add dev lan root pfifo limit 0'
ip address del 198.18.0.7/24 dev lan
# The static address would go when this lease expires.
returns_from 'ip -4 address flush dev lan; ip address add 192.0.2.100/24 dev lan valid_lft 600 preferred_lft 600; ip address add 192.0.2.2/24 dev lan'
[ -z "$(ip -4 address show lan secondary)" ] || fail "the static address depends on a lease"
ip nexthop add id 1 via 192.0.2.1 dev lan && ip route replace default nhid 1
returns_from 'ip nexthop replace id 1 via 192.0.2.254 dev lan'
