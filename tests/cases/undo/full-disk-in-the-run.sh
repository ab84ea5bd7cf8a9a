# The disk with the files and the journal fills up in the middle of a run with --undo-on-failure.
# Right: the run fails, and replaced and removed files come back although no block is free.
# A run that starts on a full disk changes nothing, not even a mode, which would need no space.
mkdir -p /srv/disk /var/lib/ccm
mount -t tmpfs -o size=2m,mode=755 none /srv/disk
mkdir -m 700 /srv/disk/state
mount --bind /srv/disk/state /var/lib/ccm
mkdir /srv/disk/etc
seq 20000 | tee /srv/disk/etc/{a,b} >/srv/disk/etc/c
state() { (cd /srv/disk/etc && find . -printf '%p %y %m %U\n' | sort && cat a b c | cksum); }
before=$(state)
manifest <<'END'
- file: [{/srv/disk/etc/a: {ensure: present, content: "new\n"}}]
- file: [{/srv/disk/etc/b: {ensure: absent}}]
- exec: [{fill: {provider: shell, command: "cat /dev/zero >/srv/disk/log; true", undo: "true"}}]
- file: [{/srv/disk/etc/c: {ensure: present, content: "new\n"}}]
END
ccm apply --undo-on-failure m.yaml >out.txt 2>&1
[ $? = 4 ] && grep -qi 'no space' out.txt || fail "the run does not fail for the full disk: $(tail -3 out.txt)"
[ "$(state)" = "$before" ] || fail "not as before: $(grep -i undo out.txt)"
ccm history | grep -q undone || fail "the run is not undone"

cat /dev/zero >>/srv/disk/log 2>/dev/null
manifest <<'END'
- file: [{/srv/disk/etc/a: {ensure: present, owner: root, group: root, mode: "0600"}}]
- file: [{/srv/disk/etc/b: {ensure: absent}}]
END
ccm apply --undoable m.yaml >out.txt 2>&1
[ $? = 4 ] && grep -qi 'no space' out.txt || fail "a run without room for its journal does not fail: $(tail -3 out.txt)"
[ "$(state)" = "$before" ] || fail "what could not be saved was changed"
rm /srv/disk/log
applies --undoable m.yaml
ccm undo && [ "$(state)" = "$before" ] || fail "undo does not work after the disk was full"
