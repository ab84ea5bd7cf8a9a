# mdev reports a stick twice at boot: in its first scan, and as an event.
# Right: nothing touches the stick after the signal to pull it. Another partition still gets its own visit.
need busybox
. "$LIB/stick.sh"
only_busybox; on_usb sda sda1; touch /run/ccm-stick.booted
echo 'until [ -e /case/go ]; do sleep 0.1; done' >on-sleep-5
are_waiting() { [ "$(ls /run/ccm-stick.waiting.* 2>/dev/null | wc -l)" = "$1" ]; }
# events NAME...: all calls are under way before the first one reads its stick.
events() {
    rm -f go; : >signals
    for name; do "${RUN[@]}" "$SCRIPT" --hotplug "/dev/$name" >>calls.txt 2>&1 & done
    within 30 are_waiting $# || fail "setup: the calls do not wait"
    touch go; wait
}

bundle 1; events sda sda
has_signals 'reading applying reading writing OK' || fail "the signals are: $(xargs <signals)"
has_result 'OK: version 1 '

bundle 2 '- exec: [test -e /missing: {}]'; events sda sda sda
has_signals 'reading applying reading writing FAILED' || fail "the signals are: $(xargs <signals)"

bundle 3; events sda sda1
has_result 'OK: version 3 '
has_runs '1 2 3'
