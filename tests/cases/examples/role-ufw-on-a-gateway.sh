# A machine forwards packets, as each one with Docker does. The user has allowed one direction by hand.
# Right: the role enables ufw, and the other direction is closed.
# Tier: system
. "$LIB/ufw-role.sh"
need busybox
echo 1 >/proc/sys/net/ipv4/ip_forward; echo hello >index.html
for n in 1 2; do
    quietly ip netns add n$n; quietly ip link add n$n up type veth peer name lan netns n$n; ip address add 192.168.$n.1/24 dev n$n
    quietly nsenter --net=/run/netns/n$n sh -ec "ip link set lan up; ip address add 192.168.$n.2/24 dev lan; ip route add default via 192.168.$n.1; busybox httpd"
done
# reaches FROM TO: whether one network gets a page from the web server of the other.
reaches() { nsenter --net="/run/netns/n$1" timeout 3 busybox wget -qO/dev/null "http://192.168.$2.2/"; }
within 20 reaches 2 1 || fail "setup: nothing is routed"
quietly ufw route allow in on n1
calls ufw 'ufw_allow: [22/tcp]'; applies; is_on
within 20 reaches 1 2 || fail "the allowed direction is closed"
never 1 reaches 2 1 || fail "the other direction is open"
