# A trial on a machine without room for ccm changes more than plain files.
# Right: it is refused, or fails before that change if the rehearsal could not tell. --allow-irreversible still gets the files back.
# Tier: slow
. "$LIB/ssh.sh"
. "$LIB/board.sh"
board
for more in 'exec: [/bin/true: {undo: "true"}]' 'group: [staff: {ensure: present}]' 'user: [app: {ensure: present}]' \
    'service: [gate: {enable: false}]'; do
    manifest <<<"$GATE"$'\n'"- $more"
    refuses 1 'has no room for a copy of ccm' --host board --confirm-within 10m m.yaml
    gate_has old
done
mkfifo $BOARD/srv/pipe
manifest <<<"$GATE"$'\n- file: [/srv/pipe: {ensure: absent, force: true}]'
refuses 4 'a reboot would not undo the trial' --host board --confirm-within 10m m.yaml
has_text $BOARD/etc/gate.conf old
[ -p $BOARD/srv/pipe ] && has_no_hook || fail "the trial is not undone"

open_trial --allow-irreversible; says 'a reboot would not undo the trial'
power_cut; gate_has old
ends 0 ccm history --host board
[ -p $BOARD/srv/pipe ] && has_no_hook || fail "the next ccm does not undo the rest"
