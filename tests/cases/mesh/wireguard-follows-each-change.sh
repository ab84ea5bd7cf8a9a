# The record changes in every way while the interface runs.
# Right: after each run, the interface is as wg-quick would start it. A dry run changes nothing, and an undo goes back.
# Tier: slow
. "$LIB/wireguard-quick.sh"
a=$(new_key) b=$(new_key) c=$(new_key) d=$(new_key)
gw=$(machine gw 10.20.0.1 "$own")
hub=$(machine hub 10.20.0.2 "$a" 'endpoint: "127.0.0.1:4001", hub: true')
record "$gw" "$hub"; run_gw; quietly wg-quick up mesh0
# follows LINE...: tries the change to this record.
follows() {
    record "$@"; interface >before.txt
    run_gw --noop; changes 1; is_quiet
    interface | diff before.txt - || fail "the dry run has changed the interface: $*"
    run_gw --undoable; ends 0 ccm undo
    interface | diff before.txt - || fail "the undo differs: $*"
    run_gw; changes 1; is_quiet; interface >after.txt
    run_gw; changes 0; is_quiet
    [ ! -e /var/run/ccm-wireguard ] || fail "the backlog stays: $*"
    quietly wg-quick down mesh0; within 5 test ! -e /run/wireguard/mesh0.sock; quietly wg-quick up mesh0
    interface | diff after.txt - || fail "a restart differs: $*"
}
follows "$gw" "$hub" "$(machine boat 10.20.0.3 "$b")" "$(machine attic FD20:0::04 "$c")"
# The address of boat moves from the hub to a peer of its own, and attic gets a new one.
follows "$gw" "$hub" "$(machine boat 10.20.0.3 "$b" 'endpoint: "[::1]:4002"')" "$(machine attic fd20::5 "$c")"
follows "$gw" "$hub" "$(machine boat 10.20.0.3 "$d" 'endpoint: "[::1]:4002"')"
follows "$(machine gw 10.20.0.1 "$own" 'nat: true')" "$hub" "$(machine boat 10.20.0.7 "$d" 'endpoint: "127.0.0.1:4003"')"
follows "$gw" "$hub" "$(machine boat 10.20.0.7 "$d")"
follows "$gw"

# gw becomes a hub with a port.
echo 0 >/proc/sys/net/ipv4/ip_forward
record "$(machine gw 10.20.0.1 "$own" 'listen_port: 4000, hub: true')"; run_gw --undoable; is_quiet
[ "$(wg show mesh0 listen-port) $(cat /proc/sys/net/ipv4/ip_forward)" = '4000 1' ] || fail "gw is no hub"
ends 0 ccm undo; has_text /proc/sys/net/ipv4/ip_forward 0

# What others have given a peer stays when the record changes that peer.
record "$gw" "$hub"; run_gw
quietly wg set mesh0 peer "$a" allowed-ips 10.20.0.2,192.168.5.0/24 persistent-keepalive 7
record "$gw" "$hub" "$(machine boat 10.20.0.3 "$b")"; run_gw; is_quiet
[ "$(interface | grep -cE '192.168.5.0/24|10.20.0.3/32|\s7$')" = 3 ] || fail "the hub has $(interface)"

# A new address of gw needs a restart.
record "$(machine gw 10.20.0.9 "$own")" "$hub"
for flag in --noop --diff --diff; do run_gw "$flag"; warns 'lacks its new address 10.20.0.9'; done
ip address show dev mesh0 | grep -q 10.20.0.1/ || fail "the old address is gone"
