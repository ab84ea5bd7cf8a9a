# A device whose releases must survive a boot. Its daemon answers if the boot has found "good" in /etc/app.conf. Nothing really reboots.
need pgrep
power=()
export BOOT_WAIT=2 BOOT_REBOOT=/case/note-reboot
printf '#!/bin/sh\necho "$*" >>/case/reboots\n' >note-reboot; chmod +x note-reboot; : >reboots
mkdir -p /etc/choria/ccm/keys site; quietly ccm bundle keygen -s key -p /etc/choria/ccm/keys/site.pub
echo good 0 | tee /etc/app.conf >/run/app

# script: the device has ccm-boot.
script() { quietly install /checkout/examples/boot/ccm-boot /usr/local/bin; }
# release VERSION WORD [RESOURCE...]: writes VERSION.ccm. $CHECKS replaces the health checks.
release() {
    local checks=${CHECKS-'{command: grep -q good /run/app}'}
    printf '%s\n' "- file: [/etc/app.conf: {content: \"$2 $1\\n\", health_checks: [$checks]}]" "${@:3}" | manifest site/manifest.yaml
    quietly ccm bundle create site -o "$1.ccm" --key key --name site --counter "$1"
}
# powered COMMAND: starts it in a process namespace of its own, which `cut_power` ends. /case/ended appears after the command.
powered() {
    rm -f ended; unshare --pid --fork --mount-proc --kill-child sh -c "$1; touch ended; sleep 9999" >>boot.txt 2>&1 &
    power+=($!)
}
# The first process of a namespace ends only after all others, and `unshare` waits for it.
cut_power() {
    local outer
    for outer in "${power[@]}"; do within 10 pkill -KILL -P "$outer" || fail "setup: nothing is powered"; wait "$outer" 2>/dev/null; done
    power=(); rm -rf /run/app /run/ccm*
}
# switch_on: boots until the script asks for no more reboots.
switch_on() {
    for _ in 1 2 3; do
        cut_power; : >reboots; powered 'ccm-boot --start'; within 20 test -e ended || fail "the boot hangs"
        [ -s reboots ] || { cp /etc/app.conf /run/app; return; }
    done
    fail "the boots never end"
}
gives_up() { within 15 test -s reboots || fail "no reboot after a bad boot"; }
# stays_up: the script must end, also in the background, without asking for a reboot.
stays_up() {
    within 15 exits 1 pgrep -x ccm-boot >/dev/null 2>&1 || fail "the script does not end"
    [ ! -s reboots ] || fail "a needless reboot"
}
# runs WORD VERSION: the device must have that release.
runs() { has_text /etc/app.conf "$*"; }
# installs VERSION [RESOURCE...]: that release is good, and is confirmed.
installs() { release "$1" good "${@:2}"; ends 8 ccm-boot "$1.ccm"; switch_on; stays_up; runs good "$1"; }
