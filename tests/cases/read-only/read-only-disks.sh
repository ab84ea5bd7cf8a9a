# The root, the disk with ccm's state and a data disk become read-only during a trial.
# Right: the timer, `ccm undo`, `ccm confirm` and the boot do their work, and all mounts are as they were.
. "$LIB/timer.sh"
need systemctl unshare
mount -t tmpfs none /case && cd /case || exit
mkdir -p /var/lib/ccm /srv/data lower upper work
mount -t overlay -o nosuid,nodev,noatime,lowerdir=/case/lower,upperdir=/case/upper,workdir=/case/work state /var/lib/ccm
# Hide that the layer is in RAM.
mount -t tmpfs none /case && cd /case || exit
mount -t tmpfs -o noexec,size=1m data /srv/data
# With the new mount API, mount repeats the options of an overlay, which the kernel refuses.
disks() { local -x LIBMOUNT_FORCE_MOUNT2=always; mount -o "remount,bind,$1" / && mount -o "remount,$1" /var/lib/ccm && mount -o "remount,$1" /srv/data || fail "setup: no remount $1"; }
manifest <<<'- file: [/srv/a: {ensure: present, content: new}, /srv/data/b: {ensure: present, content: new}]'
protect() { disks ro; cat /proc/self/mountinfo >mounts; }
is_clean() { [ -z "$(find /etc -name '*ccm-undo*')" ] && ! pgrep -f 'undo --.*watch' >/dev/null; }
holds() {
    within 20 is_clean || fail "$1: the hook or the watcher stays: $(ccm history | tail -2)"
    [ "$(cat /srv/a /srv/data/b)" = "$2$2" ] || fail "$1: not $2: $(ccm history | tail -2)"
    diff mounts /proc/self/mountinfo >diff.txt || fail "$1: $(cat diff.txt)"
    disks rw; printf old | tee /srv/a >/srv/data/b
}
printf old | tee /srv/a >/srv/data/b
hold_timers; applies --confirm-within 2s m.yaml; protect; release_timers; holds timer old
applies --confirm-within 5m m.yaml; protect; ends 0 ccm undo; holds undo old
applies --confirm-within 5m m.yaml; protect; ends 0 ccm confirm; holds confirm new
applies --undoable m.yaml; protect; ends 0 ccm undo; holds "undo of a kept run" old
applies --confirm-within 5m m.yaml; protect
pkill -KILL -f 'undo --watch' && within 5 flock -ns /var/lib/ccm/journal true || fail "the trial has no watcher"
ends 0 ccm undo --boot; holds boot old

manifest <<'END'
- file: [/srv/data/b: {ensure: present, content: new}]
- mount: [/srv/data: {device: data, fstype: tmpfs, options: ro}]
END
applies --undoable m.yaml; ends 0 ccm undo
grep -q old /srv/data/b && touch /srv/data/c || fail "a disk that the run itself has made read-only stays so"
