# Right after the common write, another program puts back the old content, which has the same size.
# Right: ccm notices, and sets its lines again.
need strace pkill
file=/srv/settings; old() { printf 'a=0\nb=0\n' >$file; }; old
for key in a b; do echo "- line: {name: $key, path: $file, line: $key=1, pattern: ^$key=}"; done | manifest
# ccm stands still after its first write.
strace -o /dev/null -f -P $file -P settings -e inject=renameat,renameat2:signal=STOP:when=1 ccm apply m.yaml >out.txt 2>&1 &
within 20 grep -q a=1 $file || fail "nothing is written: $(cat out.txt)"
old; within 20 eval 'pkill -CONT -P $!; [ ! -e /proc/$! ]'
wait $! || fail "apply exits $?"
grep -qE 'Changed Resources: *2$' out.txt || fail "not two changes"
[ "$(xargs <$file)" = 'a=1 b=1' ] || fail "the file has $(xargs <$file)"
