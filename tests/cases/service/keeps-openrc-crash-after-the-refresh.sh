# Under OpenRC, a supervised daemon crashes after its restart or reload, and is started again. A later command runs too.
# Right: each run fails.
. "$LIB/supervised-daemon.sh"
daemon 0; under_openrc
for how in restart reload; do
    changes $how "provider: openrc, on_change: $how, health_checks: [command: sh -c 'sleep 0.5; crash']" '- exec: ["true": {}]'
    refuses 4 'stopped again'
done
