# A system has neither /run nor /var/run. Its state is in /var/lib, and then below /etc.
# Right: a trial with a command is undone by its timer, or kept. A converged trial writes nothing.
# Tier: slow
. "$LIB/trial.sh"
need systemctl
umount -l /run && rm -rf /run /var/run || fail "setup: /run stays"
manifest <<'END'
- file: [/etc/gate.conf: {ensure: present, content: new}]
- exec: [touch /etc/made: {creates: /etc/made, undo: "true"}]
END
for state in /var/lib/ccm /etc/ccm-state; do
    echo old >/etc/gate.conf; rm -f /etc/made
    hold_timers; applies --confirm-within 2s m.yaml; release_timers
    within 20 is_last undone && [ ! -e /etc/made ] || fail "the trial is not undone"
    has_text /etc/gate.conf old
    applies --confirm-within 5m m.yaml
    ends 0 ccm confirm
    within 5 no_watcher $state || fail "the watcher stays"
    touch mark
    stable --confirm-within 5m m.yaml
    [ -z "$(find $state -newer mark 2>&1)" ] || fail "a converged run writes to $state"
    mount -t tmpfs -o mode=755 none /var/lib
done
