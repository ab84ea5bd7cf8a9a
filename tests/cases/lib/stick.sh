# A device with the script of examples/stick, and a data partition of 16 MiB. The folder /srv/sticks/NAME stands in for the
# stick /dev/NAME, and bind mounts for `mount` of util-linux 2.38. `cargo xtask boards` has real sticks.
SCRIPT=/checkout/examples/stick/ccm-stick STORE=/data/ccm-stick RUN=(sh)
mkdir -p /data /srv/sticks /etc/choria/ccm/keys site
quietly mount -t tmpfs -o size=16m none /data
quietly ccm bundle keygen -s site.key -p /etc/choria/ccm/keys/site.pub
# /case/on-STATE runs at the signal of that state. A stick with a file `protected` cannot be written.
cat >/etc/default/ccm-stick <<'END'
STORE=/data/ccm-stick SIGNAL=note
note() { echo "$1" >>/case/signals; [ ! -f "/case/on-$1" ] || sh "/case/on-$1"; }
mount() {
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
