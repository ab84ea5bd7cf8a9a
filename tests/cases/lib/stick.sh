# A device with the script of examples/stick, and a data partition of 16 MiB. The folder /srv/sticks/NAME stands in for the
# stick /dev/NAME, and bind mounts for `mount` of util-linux 2.38. `cargo xtask boards` has real sticks.
SCRIPT=/checkout/examples/stick/ccm-stick STORE=/data/ccm-stick RUN=(sh)
mkdir -p /data /srv/sticks /etc/choria/ccm/keys site
quietly mount -t tmpfs -o size=16m none /data
quietly ccm bundle keygen -s site.key -p /etc/choria/ccm/keys/site.pub
# /case/on-STATE runs at the signal of that state. A stick with a file `protected` cannot be written.
# The script's pauses are short, unless /case/on-sleep-SECONDS runs instead.
cat >/etc/default/ccm-stick <<'END'
STORE=/data/ccm-stick SIGNAL=note
note() { echo "$1" >>/case/signals; [ ! -f "/case/on-$1" ] || sh "/case/on-$1"; }
sleep() { if [ -f "/case/on-sleep-$1" ]; then sh "/case/on-sleep-$1"; else command sleep 0.1; fi; }
mount() {
    [ "$1" = -t ] || { command mount "$@"; return; }
    command mount -o bind "/srv/sticks/${5##*/}" "$6" || return
    [ "${4%%,*}" = rw ] && [ ! -e "$6/protected" ] || command mount -o remount,bind,ro "$6" "$6"
}
END

# only_busybox: the script finds no programs but ccm and those of BusyBox.
only_busybox() {
    mkdir /case/applets; ln -s "$(command -v ccm)" /case/applets/ccm
    for applet in $(busybox --list); do ln -s "$(command -v busybox)" "/case/applets/$applet"; done
    echo PATH=/case/applets >>/etc/default/ccm-stick
    RUN=(busybox sh)
}

# bundle VERSION [RESOURCE...]: puts a bundle on the stick sda, without results. It writes the version to /etc/site, and counts its runs.
bundle() {
    printf '%s\n' "- exec: [{'echo $1 >>/case/runs': {provider: shell}}]" "${@:2}" "- file: [/etc/site: {content: '$1'}]" | manifest site/manifest.yaml
    mkdir -p /srv/sticks/sda; rm -rf /srv/sticks/sda/*
    quietly ccm bundle create site -o /srv/sticks/sda/site.ccm --key "${SECRET:-site.key}" --name site --counter "$1"
}
# bundle_at PATH VERSION [RESOURCE...]: as `bundle`, but adds the file /srv/sticks/PATH to what is on the sticks.
bundle_at() {
    mkdir -p /srv/sticks/sda; mv /srv/sticks/sda /srv/aside
    bundle "${@:2}"; mv /srv/sticks/sda/site.ccm /srv/new.ccm
    rmdir /srv/sticks/sda; mv /srv/aside /srv/sticks/sda
    mkdir -p "/srv/sticks/${1%/*}"; mv /srv/new.ccm "/srv/sticks/$1"
}
empty_stick() { rm -rf /srv/sticks/sda; mkdir /srv/sticks/sda; }
# on_usb NAME...: the kernel says that these disks are on USB.
on_usb() {
    quietly mount -t tmpfs none /sys; mkdir -p /sys/class/block
    for name; do mkdir -p "/sys/devices/usb1/$name"; ln -s "../../devices/usb1/$name" /sys/class/block; done
}
# A site with this resource hangs until /case/off exists.
HANGS="- exec: [{'touch /case/running; until [ -e /case/off ]; do sleep 0.1; done': {provider: shell}}]"
# hang_in VERSION: the device has stored a site that hangs, and the power was cut during its run.
hang_in() {
    bundle "$1" "$HANGS"
    setsid "${RUN[@]}" "$SCRIPT" /dev/sda >out.txt 2>&1 &
    within 30 test -e running || fail "setup: no run: $(cat out.txt)"
    kill -KILL -- -$!; wait $!; touch off
    within 30 has_ended || fail "setup: the run goes on"
    rm -rf off running /run/ccm*; : >signals
}
has_ended() { ! grep -qs '/case/[o]ff' /proc/[0-9]*/cmdline; }
has_signals() { [ "$(xargs <signals)" = "$1" ]; }
has_runs() { [ "$(xargs <runs)" = "$1" ] || fail "the runs are $(xargs <runs), not $1"; }

# calls CODE SIGNALS [ARGUMENT...]: the script exits so, gives these signals, and leaves no mount, lock or copy.
calls() {
    : >signals
    ends "$1" "${RUN[@]}" "$SCRIPT" "${@:3}"
    [ "$(xargs <signals)" = "$2" ] || fail "the signals are '$(xargs <signals)', not '$2': $(cat out.txt /srv/sticks/*/results/*.txt)"
    ! grep /run/ccm-stick /proc/mounts && [ ! -L /run/ccm-stick.lock ] && [ ! -e $STORE/new.ccm ] || fail "the script leaves something behind"
}
plug() { calls 0 "$1" /dev/sda; }
boot() { calls 0 "$1"; }
is_applied() { plug "reading applying reading writing $1"; has_result "$1: version $2 "; }
has_result() { [[ $(cat /srv/sticks/sda/results/*.txt) == "$1"*"${2:-}"* ]] || fail "the result is: $(cat /srv/sticks/sda/results/*)"; }

# is_refused TEXT: the stick gets only the refusal, and the device keeps what it has.
is_refused() {
    local before; before=$(kept)
    plug 'reading writing REFUSED'; has_result 'REFUSED: ' "$1"
    [ "$(find /srv/sticks/sda/results -type f | wc -l)" = 1 ] && ! grep -r -e Done -e Package: /srv/sticks/sda/results || fail "more than a refusal"
    [ "$(kept)" = "$before" ] || fail "a refused stick has changed the device"
}
kept() { find /etc/site /etc/ccm-stick.done /var/lib/ccm /case/runs $STORE/{site.ccm,log,tmp} -type f -exec md5sum {} + 2>&1; }
