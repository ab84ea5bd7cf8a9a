# A daemon has crashed, and another program has got the number in its pid file.
# Right: the daemon counts as dead. One whose binary an upgrade has replaced counts as running.
. "$LIB/init-scripts.sh"
need start-stop-daemon; scripts_only; cp /usr/bin/sleep /usr/bin/meter
program /etc/init.d/S60meter <<'END'
case $1 in start) start-stop-daemon -S -q -b -m -p /var/run/meter.pid -x /usr/bin/meter -- 9999 ;; *) exit 1 ;; esac
END
sleep 9999 & echo $! >/var/run/meter.pid
manifest <<<'- service: [meter: {ensure: running}]'
applies; pgrep -x meter >/dev/null || fail "the daemon is not started"
rm /usr/bin/meter; cp /usr/bin/sleep /usr/bin/meter; stable
