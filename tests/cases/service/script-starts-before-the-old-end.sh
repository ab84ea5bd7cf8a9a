# A script restarts by `stop; start`, and its daemon needs two seconds to end. The start finds the old process, and the script exits 0.
# Right: the new configuration is in use. With a typing mistake, the run fails.
# Tier: slow
. "$LIB/supervised-daemon.sh"
buildroot; daemon 2
program /etc/init.d/S90vpn <<'END'
start() { start-stop-daemon -S -q -b -m -p /var/run/vpn.pid -n vpn -a /usr/bin/vpn || echo FAIL; }
stop() { echo Stopping; start-stop-daemon -K -q -p /var/run/vpn.pid; }
case $1 in start | stop) $1 ;; restart | reload) stop; start ;; esac
END
/etc/init.d/S90vpn start; uses old
for how in restart reload; do changes $how "on_change: $how"; applies; uses $how; stable; done
changes typo ''; refuses 4 'service#vpn failed'
