# A tablet is lost, so the user takes it off the list of WireGuard peers. A reload of `network` does not reach the interface.
# Right: a plain warning names `ifup wg0`, unless the run brings the interface up afterwards. Other changes leave the tunnel alone.
# Tier: slow
. "$LIB/netifd.sh"
booted_router; has_wireguard
follows() { echo "- exec: [$1: {refreshonly: true, subscribe: ['uci#network.@wireguard_wg0*']}]"; }
vpn phone tablet </dev/null; applies; unwarned; admits phone tablet

echo 'open connections' >>/run/peers/wg0
sed -i '/- uci:/a\        - network.lan.mtu: {value: 1400}' m.yaml
applies; unwarned; is_in_use network
grep -q 'open connections' /run/peers/wg0 || fail "the tunnel was interrupted"

for other in '' "$(follows 'ifup lan')" "$(follows 'echo ifup wg0')"; do
    vpn phone <<<"$other"; applies; warned '`ifup wg0`'; admits phone tablet
    vpn phone tablet </dev/null; applies
done
for restart in "$(follows 'ifup wg0')" "$(follows '/etc/init.d/network restart')" \
    "$(follows 'sh -c "for name in wg0; do ifup $name; done"')"; do
    vpn phone <<<"$restart"; applies; unwarned; admits phone
    stable; unwarned
    vpn phone tablet <<<"$restart"; applies; unwarned; admits phone tablet
done
vpn phone </dev/null; sed -i 's/on_change: reload, //' m.yaml; applies; unwarned; admits phone
sed /description/s/phone/mobile/ /etc/config/network >network
manifest <<<'- file: [/etc/config/network: {source: network}]'; applies; unwarned
grep -q 'description .mobile' /etc/config/network || fail "setup: the description is the same"
sed -i s/mobile/phone/ /etc/config/network

# The whole file, as in a captured site, and a single call.
sed s/key-of-phone/key-of-laptop/ /etc/config/network >network
manifest <<<'- file: [/etc/config/network: {source: network}]'; applies; warned '`ifup wg0`'
ends 0 ccm ensure uci 'network.@wireguard_wg0[description=phone]' absent --reload; warned '`ifup wg0`'
