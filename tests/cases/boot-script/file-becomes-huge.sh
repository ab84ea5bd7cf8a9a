# During a trial, somebody makes one of its files huge and sparse. Then the power fails.
# Right: the boot keeps that file without reading it, and restores all files.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/board.sh"
board
echo old >$BOARD/srv/profile
manifest <<END
- file: [/srv/profile: {ensure: present, content: new}]
$GATE
END
open_trial; power_off
truncate -s 1T $BOARD/srv/profile
power_on; gate_has old
[ "$(stat -c %s $BOARD/var/lib/ccm/displaced-1/srv/profile)" = $((1 << 40)) ] || fail "the edit is lost"
has_text $BOARD/srv/profile old
