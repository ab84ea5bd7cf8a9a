# A run with a journal is to replace a file above `max_size`, and to remove it, alone and in a tree.
# Right: these resources fail and their files stay. The others are applied, and can be undone.
mkdir -p /etc/choria/ccm /srv/tree
echo 'max_size: 64K' >/etc/choria/ccm/undo.yaml
seq 30000 | tee /srv/{replaced,removed} >/srv/tree/large
echo old | tee /srv/{first,last} /srv/tree/a >/srv/tree/z
large() { cksum /srv/{replaced,removed} /srv/tree/*; }
before=$(large)
manifest <<'END'
- file: [{/srv/first: {ensure: present, content: "new\n"}}]
- file: [{/srv/replaced: {ensure: present, content: "new\n"}}]
- file: [{/srv/removed: {ensure: absent}}]
- file: [{/srv/tree: {ensure: absent, force: true}}]
- file: [{/srv/last: {ensure: present, content: "new\n"}}]
END
ccm apply --undoable m.yaml >out.txt 2>&1
[ $? = 4 ] && grep -qE 'Failed Resources: *3$' out.txt || fail "not three failures: $(tail -12 out.txt)"
grep -q max_size out.txt || fail "the error does not name the setting"
[ "$(large)" = "$before" ] || fail "what could not be saved was changed"
[ "$(cat /srv/{first,last} | uniq)" = new ] || fail "the small files were not changed"
[ "$(cat /var/lib/ccm/journal/* | wc -c)" -le 65536 ] || fail "the journal is above its limit"
ccm undo >out.txt 2>&1 || fail "undo exits $?: $(grep -im1 error out.txt)"
[ "$(cat /srv/{first,last} | uniq)" = old ] && [ "$(large)" = "$before" ] || fail "not as before the undo"
exits 4 ccm apply --confirm-within 10m m.yaml >out.txt 2>&1 || fail "the trial succeeds"
[ "$(cat /srv/{first,last} | uniq)" = old ] && [ "$(large)" = "$before" ] || fail "not as before the trial"
