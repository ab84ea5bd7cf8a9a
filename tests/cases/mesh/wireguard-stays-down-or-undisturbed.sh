# A record changes while the interface is down, with the operator's own subscription, and on a machine without wg-quick.
# Right: only the subscription starts the interface, an unchanged record restarts nothing, and the file is always written.
# Tier: slow
. "$LIB/wireguard.sh"
mesh nas 2 "$(new_key)"; mesh nas 2 "$(new_key)"
[ ! -e /sys/class/net/mesh0 ] || fail "the interface was started"
echo '- service: [{wg-quick@mesh0: {subscribe: ["file#/etc/wireguard/mesh0.conf"]}}]' | manifest
nas=$(new_key)
mesh nas 2 "$(new_key)"; mesh nas 2 "$nas"
[ "$(wg show mesh0 peers)" = "$nas" ] || fail "the subscription does not work"
index=$(cat /sys/class/net/mesh0/ifindex)
mesh nas 2 "$nas"
[ "$(cat /sys/class/net/mesh0/ifindex)" = "$index" ] || fail "restarted without a change"
systemctl stop wg-quick@mesh0; rm m.yaml /lib/systemd/system/wg-quick* /usr/bin/wg-quick; systemctl daemon-reload
mesh nas 5 "$nas"
grep -q 10.20.0.5 /etc/wireguard/mesh0.conf || fail "no file without wg-quick"
