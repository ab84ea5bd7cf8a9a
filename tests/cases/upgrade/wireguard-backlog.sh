# A machine leaves the mesh. The released ccm is killed after it has written mesh0.conf, and ccm is upgraded.
# Right: this ccm removes that peer from the running interface, and keeps the other.
# Tier: system
. "$LIB/wireguard-quick.sh"
released=${released:-ccm-released}
need $released
lost=$(new_key) kept=$(new_key)
others=("$(machine gw 10.20.0.1 "$own" 'endpoint: "127.0.0.1:4000", listen_port: 4000, hub: true')" "$(machine nas 10.20.0.2 "$kept")")
record "${others[@]}" "$(machine laptop 10.20.0.3 "$lost")"
quietly $released mesh apply --node gw; quietly wg-quick up mesh0
record "${others[@]}"
printf '#!/bin/sh\n[ "$1" = set ] || exec /usr/bin/wg "$@"\nkill -9 $PPID\n' | install /dev/stdin /usr/local/bin/wg
ends 137 $released mesh apply --node gw
rm /usr/local/bin/wg; hash -r
has_peer "$lost" || fail "setup: the peer is gone"
run_gw
has_text <(wg show mesh0 peers) "$kept"
run_gw; changes 0; is_quiet
