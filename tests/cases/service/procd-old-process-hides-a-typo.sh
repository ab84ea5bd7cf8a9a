# On OpenWrt, the user makes a typing mistake in the configuration of a VPN client. The old process needs 4 seconds to end.
# Right: the run fails, since the new process dies at once.
# Tier: slow
. "$LIB/supervised-daemon.sh"
daemon 4; under_procd
changes typo 'provider: procd'
refuses 4 'service#vpn failed'
