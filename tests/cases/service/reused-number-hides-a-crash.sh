# A daemon runs through a shell wrapper, started by the boot and then by ccm. It crashes, and later another program gets its number.
# Right: the next run starts the daemon.
# Tier: slow
. "$LIB/init-scripts.sh"
need start-stop-daemon pgrep python3; scripts_only; program /usr/bin/meter <<<'exec sleep 9999'
program /etc/init.d/S60meter <<<'case $1 in start) start-stop-daemon -S -q -b -m -p /var/run/meter.pid -x /usr/bin/meter ;; *) exit 1 ;; esac'
manifest <<<'- service: [meter: {ensure: running}]'
runs() { pgrep -x -F /var/run/meter.pid sleep &>/dev/null; }
# reuse NUMBER: that process crashes, and `cat` gets its number from clone3.
reuse() {
    kill -9 "$1"; within 10 test ! -e "/proc/$1" || fail "setup: the daemon stays"; sleep 0.1
    python3 - "$1" >/dev/null 2>&1 <<'EOF' || { echo "needs clone3"; exit 77; }
import ctypes, os, sys
number = ctypes.c_int(int(sys.argv[1]))
arguments = (ctypes.c_uint64 * 10)(0, 0, 0, 0, 17, 0, 0, 0, ctypes.addressof(number), 1)
child = ctypes.CDLL(None).syscall(435, arguments, 80)
if child == 0: os.execv('/bin/cat', ['cat', 'idle'])
sys.exit(child < 0)
EOF
    within 10 grep -qsx cat "/proc/$1/comm" || fail "setup: the number is not reused"
}
mkfifo idle
/etc/init.d/S60meter start; within 10 runs || fail "setup: the daemon does not start"; stable
for _ in 1 2; do
    reuse "$(cat /var/run/meter.pid)"
    applies; within 10 runs || fail "exit 0, and the daemon is dead"
done
stable
