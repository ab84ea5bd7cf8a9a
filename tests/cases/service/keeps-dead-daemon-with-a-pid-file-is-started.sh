# One of two instances of a program has crashed, and its pid file is left.
# Right: a run starts it again, and leaves the other alone.
. "$LIB/numbered-scripts.sh"
scripts_only
script /etc/init.d/S60port-a port-a bridged 101; script /etc/init.d/S61port-b port-b bridged 102; boot
first=$(cat /run/port-a.pid); second=$(cat /run/port-b.pid)
kill "$second"; within 10 test ! -e "/proc/$second" || fail "setup: the daemon does not end"
manifest <<<'- service: [port-a: {}, port-b: {}]'
applies; runs bridged 102 && kill -0 "$first" || fail "this runs: $(pgrep -a bridged)"
