# A machine gets the dnsmasq module of examples/mesh. Then another machine moves to a new address, and a route to another machine.
# Right: a client gets the address of the roster.
# Tier: system
need busybox /etc/init.d/dnsmasq
install /dev/null /etc/init.d/rcS; mkfifo /run/initctl
rm -rf /etc/resolv.conf /etc/dnsmasq.d; touch /etc/resolv.conf
finds() { busybox nslookup -type=a nas.internal 127.0.0.1 | grep -qx "Address: $1"; }
for address in 192.0.2.2 192.0.2.3; do
    echo "machines: {gw: {address: 192.0.2.1, modules: [dnsmasq]}, nas: {address: $address}}" >mesh.yaml
    ends 0 ccm mesh apply --node gw --modules /checkout/examples/mesh/modules
    within 10 finds $address || fail "the client does not get $address"
done
route_is() { [ "$(busybox nslookup -type=a files.internal 127.0.0.1 | sed -n 's/^Address: //p')" = "$1" ]; }
for route in gw:192.0.2.1 nas:192.0.2.3; do
    printf '%s\n' 'machines: {gw: {address: 192.0.2.1, modules: [network, dnsmasq]}, nas: {address: 192.0.2.3}}' "routes: {files: ${route%:*}}" >mesh.yaml
    ends 0 ccm mesh apply --node gw --modules /checkout/examples/mesh/modules
    within 10 route_is "${route#*:}" || fail "the route does not lead to $route"
done
