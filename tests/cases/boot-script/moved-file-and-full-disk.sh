# During a trial, somebody moves an old file into place, and a log fills the disk.
# Right: the boot undoes the trial, and only the moved file is backed up.
# Tier: slow
. "$LIB/ssh.sh"
. "$LIB/board.sh"
board
echo precious >$BOARD/srv/mine; echo old >$BOARD/srv/a
manifest <<END
- file: [/srv/a: {ensure: present, content: new}]
$GATE
END
open_trial
mv $BOARD/srv/mine $BOARD/srv/a; cat /dev/zero >$BOARD/srv/log 2>/dev/null
power_off; power_on; gate_has old; has_text $BOARD/srv/a old
has_text $BOARD/var/lib/ccm/displaced-1/srv/a precious
[ ! -e $BOARD/var/lib/ccm/displaced-1/etc ] || fail "the trial's own file is backed up"
