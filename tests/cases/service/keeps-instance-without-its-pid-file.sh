# Two scripts run one program. The second names a pid file that nothing writes, and has `-m` only for another command.
# Right: both count as running, and no third daemon starts.
. "$LIB/numbered-scripts.sh"
scripts_only
script /etc/init.d/S60port-a port-a bridged 101
program /etc/init.d/S61port-b <<'END'
PIDFILE=/run/port-b.pid
case $1 in
    start) mkdir -p -m 755 /run/bridge; start-stop-daemon -S -q -b -p $PIDFILE -x /usr/sbin/bridged -- 102m ;;
    stop) pkill -f 'bridged 102m' ;;
    *) exit 1 ;;
esac
END
boot; runs bridged 102 || fail "setup: the second daemon does not run"
manifest <<<'- service: [port-a: {}, port-b: {}]'
stable; settle; [ "$(pgrep -cx bridged)" = 2 ] || fail "this runs: $(pgrep -a bridged)"
