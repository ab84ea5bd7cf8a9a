# A copy of many files is killed, loses a write, cannot flush, or meets a file that it cannot replace.
# Right: no good file is replaced by a bad one, and no temporary file stays, even without a state directory.
# Tier: slow
. "$LIB/copies.sh"
need strace
manifest <<<'- file: [/srv/www: {ensure: directory, source: www, recurse: true}]'
mkdir /srv/www; quietly mount -t tmpfs -o mode=755 none /srv/www; fill_tree www 3 8 new
# tampered CODE INJECTION [COMMAND...]: updates old files while strace tampers with a system call.
tampered() { fill_tree /srv/www 3 8 old; ends "$1" strace -y -o calls -e inject="$2" "${@:3}" ccm apply m.yaml; }
is_copied() { diff -r www /srv/www || fail "wrong copy after $1"; }

for call in syncfs:when=1 /^renameat:when=20 syncfs:when=2; do
    tampered 137 "$call:signal=KILL"; applies; is_copied "a kill at $call"
done
[ ! -e /var/lib/ccm ] || fail "the copy has created the state directory"

tampered 0 syncfs:error=EIO; is_copied "a failed flush"
[ "$(sed '1,/INJECTED/d' calls | grep -c '^fsync(.*/\.f[0-9]')" = 24 ] || fail "the files were not written and flushed again"
tampered 4 syncfs:error=EIO:when=2

# The syncfs of an old kernel does not report a lost write.
tampered 0 write:retval=8:when=10 setarch --uname-2.6; is_copied "a lost write"
grep -q 'unpacked.ccm.*INJECTED' calls || fail "setup: no write was lost"

# With a state directory, the first write is the record of the staging directory.
mkdir -m 700 /var/lib/ccm; tampered 137 fsync:when=1:signal=KILL
[ -n "$(ls -A /var/lib/ccm)" ] || fail "setup: no partial record"
cp -r www/d{1,2} /srv/www; applies; [ -z "$(ls -A /var/lib/ccm)" ] || fail "a partial record stays"

fill_tree /srv/www 3 8 old; quietly mount --bind -o ro /srv/www/d2/f4 /srv/www/d2/f4
refuses 4 /srv/www/d2/f4; has_text /srv/www/d2/f4 'old 2 4'; has_text /srv/www/d2/f3 'new 2 3'
[ -z "$(find /srv/www -name '*.ccm')" ] || fail "a temporary file stays"
