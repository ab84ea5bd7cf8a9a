# The hub is also a router, and its own manifest turns forwarding on.
# Right: that is no conflict, and the second run is stable. A mesh with IPv4 addresses leaves IPv6 alone.
# Tier: slow
. "$LIB/wireguard.sh"
manifest <<<'- sysctl: [net.ipv4.ip_forward: {value: 1}]'
hub_record 10.20.0.; ends 0 ccm mesh check; run_gw; is_quiet
stop_forwarding; ends 0 systemctl start wg-quick@mesh0; forwards 1 0
run_gw; changes 0
