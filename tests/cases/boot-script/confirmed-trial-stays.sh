# The power fails after a confirmation has renamed the journal, and before it has removed the script.
# Right: the change stays, and the next run removes the script.
# Tier: slow
. "$LIB/ssh.sh"
. "$LIB/board.sh"
board
manifest <<<"$GATE"
open_trial; power_off
mv $BOARD/var/lib/ccm/journal/1.{trial,kept}
power_on; gate_has new
stable --host board --confirm-within 10m m.yaml
has_no_hook || fail "the hook stays"
ends 0 ccm undo --host board; has_text $BOARD/etc/gate.conf old
applies --host board --confirm-within 10m m.yaml; says 'Run 2 is kept'
has_no_hook || fail "the hook stays after a confirmation"
power_cut; gate_has new
