# The operator adds a peer and a route to the running interface, which the record cannot express. Then a machine joins.
# Right: both stay, and the interface is not restarted. An interface that `wg-quick up` has started is no error.
. "$LIB/wireguard.sh"
nas=$(new_key) office=$(new_key) laptop=$(new_key)
mesh nas 2 "$nas"
systemctl start wg-quick@mesh0 || fail "setup: the interface does not start"
wg set mesh0 peer "$office" allowed-ips 192.168.5.0/24 && ip route add 192.168.5.0/24 dev mesh0 || fail "setup: no further peer"
index=$(cat /sys/class/net/mesh0/ifindex)
mesh nas 2 "$nas" laptop 3 "$laptop"
[ "$(cat /sys/class/net/mesh0/ifindex)" = "$index" ] || fail "the interface was restarted"
wg show mesh0 peers | grep -qxF "$office" && ip route | grep -q '^192.168.5.0/24 dev mesh0' || fail "the peer or the route is gone"
systemctl stop wg-quick@mesh0; inside wg-quick up mesh0 >/dev/null 2>&1 || fail "setup: wg-quick fails"
mesh nas 2 "$nas"
[ "$(wg show mesh0 public-key)" = "$own" ] || fail "the interface is down, or has lost its key"
