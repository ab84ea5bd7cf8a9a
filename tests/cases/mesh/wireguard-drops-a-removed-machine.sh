# The operator enables wg-quick@mesh0 as mesh.md says. Later a lost laptop leaves the record.
# Right: after the run, the running interface has neither its key nor its route.
. "$LIB/wireguard.sh"
nas=$(new_key) laptop=$(new_key)
mesh nas 2 "$nas" laptop 3 "$laptop"
quietly systemctl enable --now wg-quick@mesh0
mesh nas 2 "$nas"
[ "$(wg show mesh0 peers)" = "$nas" ] || fail "the interface has $(wg show mesh0 peers | wc -l) peers, not only the remaining one"
[ "$(ip route show dev mesh0 | cut -d' ' -f1)" = 10.20.0.2 ] || fail "the routes are $(ip route show dev mesh0)"
[ "$(wg show mesh0 public-key)" = "$own" ] || fail "the interface has lost its key"
is_quiet
