# An interface runs with the hooks that ccm 0.6.0 wrote. AppArmor has kept them from turning forwarding on.
# Right: the next run turns it on, without a restart or a warning. Later runs leave the setting alone.
. "$LIB/wireguard-quick.sh"
gw=$(machine gw 10.20.0.1 "$own" 'nat: true, hub: true')
record "$gw" "$(machine nas 10.20.0.2 "$(new_key)" 'endpoint: "127.0.0.1:4001"')"; run_gw
sed -i 's/ || true$//; s/ peer .*//' /etc/wireguard/mesh0.conf
quietly wg-quick up mesh0; stop_forwarding
state() { cat /sys/class/net/mesh0/ifindex; interface; }
before=$(state)
run_gw --noop; is_quiet; forwards 0 0
run_gw --undoable; ends 0 ccm undo; forwards 0 0
run_gw; changes 1; is_quiet; forwards 1 0; has_text <(state) "$before"
stop_forwarding; record "$gw"; run_gw; forwards 0 0
