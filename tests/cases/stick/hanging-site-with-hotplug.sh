# The stored site hangs on a device with mdev or OpenWrt. The kernel finds the stick before the end of the boot, or just after it.
# Right: the stick goes first. Its site runs once, also if it fails.
need busybox
. "$LIB/stick.sh"
only_busybox; on_usb sda
echo BOOT_SECONDS=99999 >>/etc/default/ccm-stick
echo 'touch /case/paused; until ls /run/ccm-stick.waiting.*; do sleep 0.1; done' >on-sleep-10
start() { "${RUN[@]}" "$SCRIPT" "$@" >>calls.txt 2>&1 & }
# is_repaired RESULT VERSION
is_repaired() {
    within 30 has_signals "reading applying reading writing $1" || fail "the signals are: $(xargs <signals)"
    wait; has_signals "reading applying reading writing $1" || fail "the boot goes on with: $(xargs <signals)"
    has_result "$1: version $2 "
}

hang_in 1; bundle 2
start --hotplug /dev/sda; never 1 test -s signals || fail "the stick does not wait for the boot"
start; is_repaired OK 2

hang_in 3; bundle 4 '- exec: [test -e /missing: {}]'; rm paused
start; within 30 test -e paused || fail "the call at boot does not wait for sticks"
start --hotplug /dev/sda; is_repaired FAILED 4
has_runs '1 2 3 4'
