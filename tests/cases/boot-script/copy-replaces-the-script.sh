# A trial begins with the script, and reaches a change that needs ccm. By then there is room.
# Right: the boot runs a copy of ccm, which undoes all.
# Tier: slow
. "$LIB/ssh.sh"
. "$LIB/board.sh"
board
mount -o remount,size=200m /opt/disk; mkdir -m 700 $BOARD/var/lib/ccm; fallocate -l 199m $BOARD/var/lib/ccm/ballast
mkfifo $BOARD/srv/pipe
manifest <<END
$GATE
- file: [/var/lib/ccm/ballast: {ensure: absent}, /srv/pipe: {ensure: absent, force: true}]
END
open_trial
[ "$(grep -c undo $BOARD/etc/inittab)" = 2 ] || fail "setup: the trial has not begun with the script"
power_cut
within 60 has_no_hook && [ -p $BOARD/srv/pipe ] || fail "not undone: $(tail -3 console)"
[ "$(aboard 'cat /run/gate')" = old ] || fail "the service has the new file"
