# A board keeps a file system read-only.
# Right: with --remount it is writable only for changes, and read-only again afterwards, also after a failure or a kill.
need strace
mkdir /srv/ro && mount -t tmpfs -o nosuid none /srv/ro && mount -o remount,ro /srv/ro
is_protected() { grep -q '^none /srv/ro tmpfs ro,nosuid' /proc/mounts || fail "$1: $(grep /srv/ro /proc/mounts)"; }
manifest <<<'- file: [/srv/ro/a: {ensure: present, content: b}]'
refuses 4 '--remount /srv/ro'
refuses 1 /srv/or --remount /srv/or m.yaml
applies --noop --remount /srv/ro m.yaml
applies --remount /srv/ro m.yaml
[ "$(cat /srv/ro/a)" = b ] || fail "not written"
is_protected "after a change"
ends 0 strace -f -o calls.txt -e trace=mount ccm apply --remount /srv/ro m.yaml
exits 1 grep 'mount(' calls.txt || fail "a converged run remounts"

# The first command does what the usual hook of apt does.
manifest <<<'- exec: ["mount -o remount,ro /srv/ro": {}, touch /srv/ro/b: {}, /bin/false: {}]'
refuses 4 /bin/false --remount /srv/ro m.yaml
[ -e /srv/ro/b ] || fail "a command has ended the remount"
is_protected "after a failure"
manifest <<<'- exec: [touch /srv/ro/c: {}]'
refuses 4 '--remount PATH'

manifest killed.yaml <<<'- exec: ["kill -9 $PPID": {provider: shell}]'
ends 137 ccm apply --remount /srv/ro killed.yaml
touch /srv/ro/probe || fail "setup: the killed run has not remounted"
manifest <<<'- file: [/srv/ro/a: {ensure: present, content: b}]'
stable
is_protected "after a kill and one more run"

# A daemon keeps a file open for writing.
manifest daemon.yaml <<<'- exec: ["sleep 9999 >/srv/ro/log 2>&1 & echo $! >/case/pid": {provider: shell}]'
refuses 4 'stays writable' --remount /srv/ro daemon.yaml
kill "$(cat pid)"
within 5 test ! -e "/proc/$(cat pid)/fd/1"
stable
is_protected "after the daemon has ended"
