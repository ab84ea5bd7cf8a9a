# A trial over ssh changes a service on a machine without room for ccm. The power fails, and later the file is edited.
# Right: the service starts with the old file. No later boot or ccm replaces the edit, or restarts the service.
. "$LIB/ssh.sh"
. "$LIB/board.sh"
board
manifest <<<"$GATE"
open_trial; has_text $BOARD/etc/gate.conf new
aboard '/var/lib/ccm/ccm-for-boot undo --boot'   # as systemd does when any service starts
has_text $BOARD/etc/gate.conf new
[ -z "$(find $BOARD/var/lib/ccm -mindepth 1 -perm /077)" ] || fail "others can read the state"
power_cut; gate_has old
echo edited >$BOARD/etc/gate.conf
power_cut; gate_has edited
ends 0 ccm history --host board; says 'Run 1 is undone: it was not confirmed before a reboot'
gate_has edited; has_text $BOARD/etc/gate.conf edited
has_no_hook || fail "the hook stays"
