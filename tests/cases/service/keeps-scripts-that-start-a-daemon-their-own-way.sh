# Hand-written scripts: one also kills a helper, one starts its daemon through prlimit, and one passes each action on.
# Right: a running daemon is not started again, and a stopped one is started.
. "$LIB/init-scripts.sh"
need prlimit
scripts_only; mkdir -p /opt/app; cp /bin/sleep /opt/app/server
program /etc/init.d/S90modem <<'END'
case $1 in
start) /opt/app/server 901 >/dev/null 2>&1 & echo $! >/var/run/modem.pid ;;
stop) kill $(cat /var/run/modem.pid); rm /var/run/modem.pid; killall tail ;;
esac
END
program /etc/init.d/S90gateway <<'END'
case $1 in
start) start-stop-daemon -S -b -m -p /var/run/gateway.pid -x /usr/bin/prlimit -- --nofile=1000 /opt/app/server 902 ;;
stop) start-stop-daemon -K -p /var/run/gateway.pid ;;
esac
END
/etc/init.d/S90modem start; /etc/init.d/S90gateway start
has_both() { [ "$(pgrep -cx server)" = 2 ]; }
within 5 has_both || fail "setup: the daemons do not run"
manifest <<<'- service: [modem: {ensure: running}, gateway: {ensure: running}]'
stable; has_both || fail "a daemon runs twice"

program /opt/app/ctl <<<'case $1 in start) touch /run/up ;; status) [ -e /run/up ] || exit 3 ;; esac'
program /etc/init.d/S90app <<'END'
[ $# = 1 ] || { echo "Usage: $0 {start|stop|restart|status}"; exit 1; }
exec /opt/app/ctl "$1"
END
manifest <<<'- service: [app: {ensure: running}]'
applies; [ -e /run/up ] || fail "app is not started"
