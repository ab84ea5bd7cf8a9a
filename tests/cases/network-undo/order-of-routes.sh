# A machine has routes, rules and addresses among which only the order decides, and some that are easy to miss. A trial disturbs them.
# Right: `ip` shows the same as before the trial, in the same order.
# Tier: slow
. "$LIB/trial.sh"
operator && address
mkdir -p /dev/net; [ -e /dev/net/tun ] || mknod /dev/net/tun c 10 200
ip -batch - <<'EOF' || fail setup
route append default via 192.0.2.254
rule add pref 100 to 203.0.113.0/24 lookup main
rule add pref 100 to 203.0.0.0/8 prohibit
address add 192.0.2.3/24 dev lan
address add fe80::1/64 dev lan nodad
address add 2001:db8::9/64 dev lan preferred_lft 0 nodad
tuntap add tap0 mode tap
address add 10.5.0.1/24 dev tap0
EOF
view() { ip -4 -o address; ip -6 -o address | grep -e db8 -e '::1/' | sort; ip route; ip rule; }
is_taken_back view 'ip link set lan down; ip link set lan up; ip -4 address flush dev lan; ip address add 192.0.2.3/24 dev lan
    ip rule del pref 100 to 203.0.113.0/24 lookup main; ip address flush dev tap0; ip address add 10.6.0.1/24 dev tap0'
is_taken_back view 'ip route del default via 192.0.2.1'
reachable || fail "the operator is locked out"
