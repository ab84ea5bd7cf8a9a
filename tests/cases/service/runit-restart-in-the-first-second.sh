# Under runit, a package or a link has just started a daemon. The run writes its configuration, and restarts it in the same second.
# Right: the run succeeds, since the new process stays up.
. "$LIB/supervised-daemon.sh"
daemon 0; under_runit; just_started
# The health check only lets the restart finish before the run ends.
program /usr/bin/settled <<<'for try in $(seq 100); do grep -q new /run/vpn.used && exit; sleep 0.2; done; exit 2'
changes new 'provider: runit, health_checks: [command: settled]'
applies; uses new; stable
