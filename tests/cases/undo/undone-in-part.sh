# A trial deletes a link, which ccm cannot make again.
# Right: the run is undone in part, and the link is named. With reboot_if_needed the machine reboots once, and only then.
# Tier: slow
. "$LIB/trial.sh"
operator && address
printf '#!/bin/sh\nccm history --json >>%s/reboots\n' "$PWD" >/usr/local/sbin/reboot && chmod +x /usr/local/sbin/reboot
refuses 1 'needs --confirm-within' --reboot-if-needed /dev/null
on_trial 'ip link set lan down' --reboot-if-needed
ends 0 ccm undo
ip link add br0 type bridge
on_trial 'ip link del br0'
ends 4 ccm undo
ccm history | grep -A1 'undone in part' | grep -q 'the link br0 is missing' || fail "the history says: $(ccm history)"
[ ! -e reboots ] || fail "the machine has rebooted"

mkdir -p /etc/choria/ccm && echo 'reboot_if_needed: true' >/etc/choria/ccm/undo.yaml
echo 'ip link del lan' >change.sh
hold_timers 3; applies --confirm-within 1s m.yaml
within 60 test -s reboots || fail "no reboot: $(ccm history)"
ends 1 ccm undo
ends 0 ccm undo --boot
[ "$(grep -c '"run": 3' reboots)" = 1 ] && ! grep -q undoing reboots || fail "not one reboot after the undo: $(cat reboots)"
ccm history --json 3 | grep -q '"reboot": true' || fail "the history says: $(ccm history 3)"
