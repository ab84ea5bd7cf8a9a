# The hub runs Ubuntu 26.04, where AppArmor keeps wg-quick from writing kernel parameters. A read-only mount stands in for the profile.
# Right: mesh0 starts, and the hub forwards the address family of its mesh.
# Tier: slow
. "$LIB/wireguard.sh"
mv /usr/bin/wg-quick /usr/bin/wg-quick.real
install /dev/stdin /usr/bin/wg-quick <<'END'
#!/bin/sh
exec unshare --mount sh -ec 'mount -o bind,ro /proc/sys/net /proc/sys/net; exec wg-quick.real "$@"' sh "$@"
END
starts() { hub_record "$1"; run_gw; is_quiet; stop_forwarding; ends 0 systemctl start wg-quick@mesh0; }
starts 10.20.0.; forwards 1 0
quietly systemctl stop wg-quick@mesh0
starts fd20::; forwards 0 1
