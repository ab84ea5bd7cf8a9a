# A run undoes itself, and an undo command fails and prints a private value. On one core the watcher often wakes up first.
# Right: the run takes the steps, not its watcher, so the value is neither shown nor stored.
printf 'data:\n  pw: hidden-word\n' >d.yaml && chmod 600 d.yaml
echo 'tr "\0" " " </proc/$PPID/cmdline >>/case/parents; echo >>/case/parents; echo "bad line: $(cat /srv/conf)" >&2; exit 1' >undo.sh
manifest <<'EOF'
- file: {name: /srv/conf, ensure: present, content: "pw={{ Data.pw }}"}
- exec: {name: a, command: /bin/true, undo: /bin/sh /case/undo.sh}
- exec: {name: /bin/false, undo: /bin/true}
EOF
core=$(taskset -cp $$ | grep -o '[0-9]*$')
for _ in $(seq 12); do
    ends 4 taskset -c "$core" ccm apply m.yaml --hiera d.yaml --undo-on-failure
    grep -q 'bad line: pw=REDACTED' out.txt || fail "the run says: $(cat out.txt)"
done
[ "$(grep -c ' apply ' parents)" = 12 ] && [ "$(wc -l <parents)" = 12 ] || fail "undone by: $(sort parents | uniq -c)"
ends 0 ccm history --json
grep -q 'bad line: pw=REDACTED' out.txt && ! grep -q hidden-word out.txt || fail "history: $(grep -m1 'bad line' out.txt)"
