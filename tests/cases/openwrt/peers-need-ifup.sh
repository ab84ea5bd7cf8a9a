# A tablet is lost, so the user takes it off the list of WireGuard peers. A reload of `network` does not reach the interface.
# Right: a run that reloads the network ends with one `ifup wg0`, unless it has brought the interface up itself. Other changes leave the tunnel alone.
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
    vpn phone <<<"$other"; applies; unwarned; admits phone
    vpn phone tablet </dev/null; applies; admits phone tablet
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

# The whole file, as in a captured site, waits for the reload of a later call.
sed s/key-of-phone/key-of-laptop/ /etc/config/network >network
manifest <<<'- file: [/etc/config/network: {source: network}]'; applies; admits phone
ends 0 ccm ensure uci network.lan.mtu --value 1300 --reload; admits laptop
ends 0 ccm ensure uci 'network.@wireguard_wg0[description=phone]' absent --reload; admits

# The recipe's own `ifup` is not repeated, and an interface that is switched off stays down.
sed -i '1a echo "$1" >>/run/ifups; [ ! -e /run/broken ] || exit 1' /sbin/ifup
vpn phone <<<"$(follows 'ifup wg0')"; applies; has_text /run/ifups wg0
for off in 'auto: 0' 'disabled: 1'; do
    vpn "${off%:*}" </dev/null; sed -i "s/listen_port/$off, &/" m.yaml; applies; has_text /run/ifups wg0
    sed -i "/option ${off%:*} /d" /etc/config/network
done

# A failed `ifup` fails the run, and is repeated by the next one.
vpn tablet </dev/null; touch /run/broken; refuses 4 'ifup exited 1'; admits phone
rm /run/broken; stable; admits tablet
rm /run/ifups; stable; [ ! -e /run/ifups ] || fail "a converged run interrupts the tunnel"

# An undo takes a new peer out again.
vpn tablet thief </dev/null; applies --undoable m.yaml; admits tablet thief
ends 0 ccm undo; admits tablet
