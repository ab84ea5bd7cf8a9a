# Under runit, a daemon that has run for a while gets a right configuration, and then one that it refuses.
# Right: the first restart succeeds, and the second fails.
# Tier: slow
. "$LIB/supervised-daemon.sh"
daemon 2; under_runit; sleep 2
changes new 'provider: runit'; applies; uses new; sleep 2
changes typo 'provider: runit'; refuses 4 'service#vpn failed'
