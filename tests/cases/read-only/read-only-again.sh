# A board keeps its root read-only. The user makes it writable, starts a trial, and makes it read-only again, as after every change.
# Right: the old file comes back when the time is over, and the root is read-only afterwards.
# Evidence: mount(8), remount
. "$LIB/timer.sh"
need systemctl
is_writable() { touch /probe 2>/dev/null && rm /probe; }
mount -t tmpfs none /case && cd /case || exit
echo old >/etc/gate.conf
manifest <<<'- file: [/etc/gate.conf: {ensure: present, content: "new\n"}]'
mount -o remount,bind,ro / && ! is_writable && mount -o remount,bind,rw / || { echo "needs a root that can be remounted"; exit 77; }
hold_timers; applies --confirm-within 2s m.yaml
mount -o remount,bind,ro / || fail "the trial keeps the root writable"
release_timers
within 20 grep -q old /etc/gate.conf || fail "the change stays, and the history says: $(ccm history | tail -1)"
within 10 eval '! is_writable' || fail "the root stays writable"
