# On OpenWrt, a daemon that needs 4 seconds to end gets a right configuration, by a reload that keeps its process and by a restart.
# Right: both runs succeed. So does a restart by a script that only sends HUP, and so keeps the process.
# Tier: slow
. "$LIB/supervised-daemon.sh"
daemon 4; under_procd
changes second 'provider: procd, on_change: reload'; applies; uses second
changes third 'provider: procd'; applies; uses third; stable
sed -i '/^ *restart)/d; s/reload)/restart | reload)/' /etc/init.d/vpn
changes fourth 'provider: procd'; applies; uses fourth; stable
