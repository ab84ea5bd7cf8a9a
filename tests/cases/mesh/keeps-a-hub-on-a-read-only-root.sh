# A hub without systemd has a read-only /etc. Only /etc/wireguard is on its data partition.
# Right: starting the interface turns forwarding on.
. "$LIB/wireguard-quick.sh"
rm -f /lib/systemd/systemd; read_only_etc
hub_record 10.20.0.; run_gw; is_quiet
stop_forwarding; ends 0 wg-quick up mesh0; forwards 1 0
