# A daemon runs through a shell wrapper. The clock was five minutes late when it wrote its pid file. Then somebody restarts it.
# Right: it counts as running both times.
. "$LIB/init-scripts.sh"
need start-stop-daemon pgrep; scripts_only; program /usr/bin/meter <<<'exec sleep 9999'
program /etc/init.d/S60meter <<<'case $1 in start) start-stop-daemon -S -q -b -m -p /var/run/meter.pid -x /usr/bin/meter ;; *) exit 1 ;; esac'
manifest <<<'- service: [meter: {ensure: running}]'
for _ in 1 2; do
    /etc/init.d/S60meter start
    within 10 pgrep -x -F /var/run/meter.pid sleep &>/dev/null || fail "setup: the daemon does not start"
    touch -d '-5 minutes' /var/run/meter.pid; stable
    pid=$(cat /var/run/meter.pid); kill "$pid"; rm /var/run/meter.pid
    within 10 test ! -e "/proc/$pid" || fail "setup: the daemon stays"
done
