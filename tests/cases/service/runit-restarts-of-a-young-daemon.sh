# Under runit, each restart comes in the first second of the daemon: 30 with a right configuration, and 30 with a wrong one.
# Right: the former succeed, and the latter fail.
# Tier: system
. "$LIB/supervised-daemon.sh"
daemon 0; under_runit
# `sv up` sends nothing while runsv has not yet noted the stop.
young() { sv -w 20 stop vpn >/dev/null; rm -f /run/vpn.used; echo old >/etc/vpn.conf; until [ -e /run/vpn.used ]; do sv up vpn; sleep 0.01; done; }
for round in $(seq 30); do
    changes "new$round" 'provider: runit'; young; applies; uses "new$round"
    changes typo 'provider: runit'; young; refuses 4 'service#vpn failed'
done
