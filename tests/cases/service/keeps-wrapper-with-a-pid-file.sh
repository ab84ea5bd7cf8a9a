# A script starts a wrapper, which becomes a program of another name. The pid file is right.
# Right: the daemon counts as running.
. "$LIB/init-scripts.sh"
need start-stop-daemon; scripts_only; program /usr/bin/meter <<<'exec sleep 9999'
program /etc/init.d/S60meter <<'END'
case $1 in start) start-stop-daemon -S -q -b -m -p /var/run/meter.pid -x /usr/bin/meter ;; stop) start-stop-daemon -K -q -p /var/run/meter.pid ;; *) exit 1 ;; esac
END
/etc/init.d/S60meter start; within 10 pgrep -x sleep >/dev/null
manifest <<<'- service: [meter: {ensure: running}]'
stable
