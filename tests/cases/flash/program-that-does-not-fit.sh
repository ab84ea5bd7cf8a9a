# A trial changes a setting, and then replaces a program on a flash that has no room for the old program's copy, or for the new program.
# Right: the run says why it fails. The program and the setting are as before, and an earlier run can still be undone.
. "$LIB/flash.sh"
small_flash
echo first | tee /flash/{earlier,setting} >/dev/null
manifest <<<'- file: [/flash/earlier: {ensure: present, content: second}]'; applies m.yaml --undoable
manifest <<<'- file: [/flash/setting: {ensure: present, content: second}, /flash/app: {ensure: present, source: new}]'
# upgrade OLD_SIZE NEW_SIZE ERROR
upgrade() {
    head -c "$1" /dev/urandom | tee old >/flash/app; head -c "$2" /dev/urandom >new
    refuses 4 "$3" m.yaml --confirm-within 10m
    grep -q 'setting changed' out.txt || fail "setup: $(grep -im1 error out.txt)"
    cmp -s old /flash/app || fail "the program is damaged"
    has_text /flash/setting first
    [ "$(cd /flash && shopt -s dotglob && echo *)" = 'app earlier setting state' ] || fail "files stay: $(ls -A /flash)"
}
upgrade 400K 10K 'a quarter of the free space in /var/lib/ccm/journal'
upgrade 100K 700K 'space left'
ends 0 ccm undo; has_text /flash/earlier first
