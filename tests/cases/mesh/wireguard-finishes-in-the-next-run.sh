# A machine leaves the record, but wg fails, does nothing or is missing, or ccm is killed after it has written the file.
# Right: no such run is silent, and the next run removes the peer, although the file no longer changes.
# Tier: slow
. "$LIB/wireguard-quick.sh"
need busybox
gw=$(machine gw 10.20.0.1 "$own" 'endpoint: "127.0.0.1:4000", listen_port: 4000, hub: true')
lost=$(new_key) nas=$(machine nas 10.20.0.2 "$(new_key)")
laptop=$(machine laptop 10.20.0.3 "$lost")
record "$gw" "$nas"; run_gw; quietly wg-quick up mesh0
leaves() { record "$gw" "$nas" "$laptop"; run_gw; has_peer "$lost" || fail "setup: no peer"; record "$gw" "$nas"; }
finishes() {
    has_peer "$lost" || fail "setup: the peer is gone"
    run_gw --noop; changes 1
    run_gw; changes 1; is_quiet
    exits 1 has_peer "$lost" || fail "the removal is lost"
    run_gw; changes 0; is_quiet
}
# with_broken_wg COMMAND CODE: a run in which `wg set` is this command.
with_broken_wg() {
    printf '#!/bin/sh\n[ "$1" != set ] || { %s; }\nexec /usr/bin/wg "$@"\n' "$1" >/usr/local/bin/wg; chmod +x /usr/local/bin/wg
    ends "$2" ccm mesh apply --node gw
    rm /usr/local/bin/wg; hash -r
}
leaves; with_broken_wg 'exit 1' 4; finishes
leaves; with_broken_wg 'exit 0' 4; finishes
leaves; with_broken_wg 'kill -9 $PPID; exit' 137; finishes
leaves; mv /usr/bin/wg .; run_gw; warns 'wg is not installed'; mv wg /usr/bin/; finishes

# The files of another system do not reach this interface.
busybox_system /srv/image; interface >before.txt
record "$gw" "$laptop"; run_gw --root /srv/image; record "$gw"; run_gw --root /srv/image
interface | diff before.txt - || fail "--root has changed the interface"
[ ! -e /srv/image/etc/systemd ] || fail "a system without systemd has got the drop-in"

# Without ip, only the route waits. The ip of BusyBox is enough.
leaves; ip=$(realpath "$(command -v ip)"); mv "$ip" ip.real
run_gw; warns 'tries again'; exits 1 has_peer "$lost" || fail "without ip, the peer stays"
ln -s "$(command -v busybox)" "$ip"
record "$gw" "$nas" "$(machine attic fd20::4 "$(new_key)")"; run_gw; is_quiet
mv ip.real "$ip"
[ "$(interface | grep -oE '^(10|fd20)[.:]\S*' | xargs)" = '10.20.0.2 fd20::4' ] || fail "the routes are $(interface)"

# A name that does not resolve yet blocks neither the run nor a removal.
leaves; record "$gw" "$nas" "$(machine boat 10.20.0.4 "$(new_key)" 'endpoint: "boat.invalid:4001"')"
sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf
run_gw; warns boat.invalid; exits 1 has_peer "$lost" || fail "the name has blocked the removal"
# wireguard-go lists the peers in a random order, which is no change.
for _ in 1 2 3 4 5; do run_gw; warns boat.invalid; changes 0; done
echo '127.0.0.9 boat.invalid' >>/etc/hosts; run_gw; changes 1; is_quiet
wg show mesh0 endpoints | grep -q 127.0.0.9:4001 || fail "the endpoint is lost"

# A port that is in use leaves the interface on its old port.
quietly wireguard-go other; quietly wg set other listen-port 4002; quietly ip link set other up
record "${gw//4000/4002}" "$nas"; run_gw; warns 'listen-port 4002'
[ "$(wg show mesh0 listen-port)" = 4000 ] || fail "the interface has the port $(wg show mesh0 listen-port)"
record "$gw" "$nas"; run_gw; is_quiet

# ccm 0.5.0 only wrote the file. Its leftovers cannot be told from the operator's own changes, so they get a warning.
leaves; ccm mesh render gw mesh/wireguard >/etc/wireguard/mesh0.conf
run_gw; warns "wg set mesh0 peer $lost remove"; has_peer "$lost" || fail "an unknown peer was removed"
quietly wg set mesh0 peer "$lost" remove; run_gw; is_quiet
record "$gw" "$nas" "$laptop"; ccm mesh render gw mesh/wireguard >/etc/wireguard/mesh0.conf
run_gw; warns "lacks 10.20.0.3/32 of the peer $lost"
