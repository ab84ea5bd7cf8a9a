# A command with an `undo` runs in its turn, and again for a late change. The user undoes the run.
# Right: the `undo` runs once, also if only the second turn has run the command.
for early in 'file: [/srv/app/early: {content: x}]' 'file: [/srv/other: {content: x}]'; do
    rm -rf /srv/app /run/undone; mkdir /srv/app
    manifest <<END
- file: [/srv/app/none: {ensure: absent}]
- $early
- exec: [/bin/true: {refreshonly: true, subscribe: ['file#/srv/app/*'], undo: mkdir /run/undone}]
- file: [/srv/app/late: {content: x}]
END
    applies --undoable m.yaml; ends 0 ccm undo
    [ -d /run/undone ] || fail "the undo has not run after $early"
done
