# A machine forwards packets, as each one with Docker does. The user has allowed one direction by hand.
# Right: the role enables ufw, and the other direction is closed until ufw_route opens it. An undo closes it again.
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

calls ufw 'ufw_allow: [22/tcp], ufw_route: [in on n1]'; stable
calls ufw "ufw_allow: [in on n2], ufw_route: [in on n2, \"in on n2 out on n1 to any port 53 comment 'our names'\"]"
is_fully_checked; applies --undoable m.yaml; stable
within 20 reaches 2 1 || fail "ufw_route has not opened the other direction"
ends 0 ccm undo; has_rules 'route allow in on n1' 'allow 22/tcp'
never 1 reaches 2 1 || fail "the other direction is open after the undo"
