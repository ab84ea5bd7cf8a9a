# Under OpenRC, a supervised daemon has crashed once, long ago. A run reloads it, and later runs an unrelated command.
# Right: the run succeeds, since the daemon has kept its process.
. "$LIB/supervised-daemon.sh"
daemon 0; under_openrc; crash
changes new 'provider: openrc, on_change: reload' '- exec: ["true": {}]'
applies; uses new
