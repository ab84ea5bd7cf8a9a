# A daemon of an init script runs, and should be stopped. As with systemd 260 and later, no generator makes a unit of the script.
# Right: the resource fails, and says how to stop the daemon. Once it is stopped, the script alone is no reason to fail.
. "$LIB/program.sh"
. "$LIB/systemd.sh"
need start-stop-daemon; boot_systemd
program /etc/init.d/meter <<'EOF'
case $1 in
start) start-stop-daemon -S -b -m -p /run/meter.pid -x /bin/sleep -- infinity ;;
stop) start-stop-daemon -K -R 60 -p /run/meter.pid ;;
esac
EOF
quietly inside /etc/init.d/meter start; within 10 test -s /run/meter.pid
manifest <<<'- service: [meter: {ensure: stopped}]'
refuses 4 '/etc/init.d/meter stop'
quietly inside /etc/init.d/meter stop; stable

# A new unit writes the same pid file.
rm -f /run/meter.pid
unit meter-ng.service '[Service]' 'ExecStart=/bin/sh -c "echo $$$$ >/run/meter.pid; exec /bin/sleep infinity"'
quietly systemctl start meter-ng; within 10 test -s /run/meter.pid; stable
quietly systemctl stop meter-ng; rm /run/meter.pid

# A unit like rc.local only hosts the script's daemon.
unit local.service '[Service]' Type=oneshot RemainAfterExit=yes 'ExecStart=/etc/init.d/meter start'
quietly systemctl start local; within 10 test -s /run/meter.pid; refuses 4 '/etc/init.d/meter stop'
