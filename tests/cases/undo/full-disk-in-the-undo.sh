# A log fills the disk while a trial is open, and later after a run that was kept.
# Right: the trial is undone wholly, in space that it has reserved. A kept run holds no such space:
# its undo names the file that stays, leaves that whole, and blocks no later run.
mkdir -p /srv/disk /var/lib/ccm
mount -t tmpfs -o size=2m,mode=755 none /srv/disk
mkdir -m 700 /srv/disk/state
mount --bind /srv/disk/state /var/lib/ccm
mkdir /srv/disk/etc
seq 20000 | tee /srv/disk/etc/a >/srv/disk/etc/b
state() { (cd /srv/disk/etc && find . -printf '%p %y %m %U\n' | sort && cat a b | cksum); }
fill() { cat /dev/zero >/srv/disk/log 2>/dev/null; }
before=$(state)
manifest <<'END'
- file: [{/srv/disk/etc/a: {ensure: present, content: "new\n"}}]
- file: [{/srv/disk/etc/b: {ensure: absent}}]
END
# A journal in RAM counts as irreversible.
applies --confirm-within 10m --allow-irreversible m.yaml
fill
ccm undo >out.txt 2>&1 || fail "undo exits $?: $(grep -im1 error out.txt)"
[ "$(state)" = "$before" ] || fail "the trial is not undone wholly"

rm /srv/disk/log
applies --confirm-within 10m --allow-irreversible m.yaml
ccm confirm || fail "the second trial is not kept"
read -r size blocks < <(stat -c '%s %b' /var/lib/ccm/journal/2.kept)
[ $((blocks * 512)) -le $((size + 4096)) ] || fail "a kept run of $size bytes holds $blocks blocks"
fill
ccm undo >out.txt 2>&1
[ $? = 4 ] && grep -q 'etc/a.*[Nn]o space' out.txt || fail "the file that stays is not named: $(cat out.txt)"
[ "$(ls -A /srv/disk/etc)" = a ] && [ "$(cat /srv/disk/etc/a)" = new ] || fail "a part of a file is left"
grep -rqx 19999 /var/lib/ccm || fail "the only copy of the old content is gone"
rm /srv/disk/log
stable m.yaml
