# During trials containers start and end, a lease changes, and a routing daemon and the operator add things.
# Right: an undo leaves them alone, and so do a confirmed trial and the later undo of a kept run.
# Tier: slow
. "$LIB/trial.sh"
need nft
operator && address
ip link add wan up type veth peer name modem && ip link set modem up
ip address add 198.51.100.7/24 dev wan valid_lft 600 preferred_lft 600 && ip route add default via 198.51.100.1 metric 9
ip link add br-gone type bridge && ip link add gone master br-gone type veth peer name gone1 && ip address add 172.18.0.1/16 dev br-gone
on_trial 'ip route replace default via 192.0.2.254'
ip -batch - <<'EOF' || fail setup
link del gone
link del br-gone
link add cbr0 up type bridge
link add veth0 up master cbr0 type veth peer name eth0 netns operator
address add 10.88.0.1/16 dev cbr0
route add 10.89.0.0/16 via 10.88.0.2
address flush dev wan scope global
address add 198.18.0.7/24 dev wan valid_lft 600 preferred_lft 600
route add default via 198.18.0.1 metric 9
route add 10.7.0.0/16 via 192.0.2.7 proto bird
EOF
view() { ip -br link | cut -d' ' -f1; ip -4 -o address | cut -d' ' -f2-7; ip route | sed '/^default via 192.0.2/d; s/linkdown //'; nft list ruleset; }
stays() { view >before.txt; ends 0 "$@"; view | diff before.txt - || fail "$*"; }
stays ccm undo
reachable || fail "the route is not back"

on_trial 'ip route add 10.1.0.0/16 via 192.0.2.1; nft add table inet kept'
stays ccm confirm
stays ccm undo

manifest <<<'- file: [/srv/a: {ensure: present, content: a}]'
applies --confirm-within 5m m.yaml
nft add table inet by-hand
stays ccm undo
ccm history | grep -q 'table inet by-hand is new; this difference was not undone' || fail "the history says: $(ccm history)"
