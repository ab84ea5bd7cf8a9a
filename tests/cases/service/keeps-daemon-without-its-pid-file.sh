# A script names a pid file that its daemon does not write, and finds the daemon by name.
# Right: the daemon counts as running.
. "$LIB/init-scripts.sh"
scripts_only; cp /usr/bin/sleep /usr/bin/meter
program /etc/init.d/S60meter <<'END'
PIDFILE=/var/run/meter.pid
case $1 in start) meter 9999 >/dev/null 2>&1 & ;; stop) killall meter; rm -f $PIDFILE ;; *) exit 1 ;; esac
END
/etc/init.d/S60meter start; within 10 pgrep -x meter >/dev/null
manifest <<<'- service: [meter: {ensure: running}]'
stable
