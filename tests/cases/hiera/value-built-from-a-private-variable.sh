# Values of a manifest, a shared file and a file of --hiera take a part of a secret from a private .env.
# Right: they are hidden, as they are if the secret comes from `secrets`. Other variables are shown.
. "$LIB/strict.sh"
(umask 077; echo LOGIN=backup:only-for-this-test >.env)
export ROOM=first-floor
hidden() { exits 1 grep -i only-for-this out.txt || fail "$1 shows the secret"; }
echo "data: {shared: \"{{ upper(lookup('environ.LOGIN')) }}\"}" >all.yaml
echo "data: {later: \"{{ replace(Data.shared, 'TEST', 'run') }}\"}" >group.yaml
echo "data: {outer: \"{{ Environ['LOGIN'][:-1] }}\"}" >outer.yaml
strict '  shared_data: [all.yaml, group.yaml]' <<'END'
- file: [/srv/out: {mode: "0644", content: "{{ join([Data.word, Data.cut, Data.later, Data.outer, Data.room], '\\n') }}"}]
END
cat >>m.yaml <<'END'
data:
  word: "{{ split(Environ.LOGIN, ':')[1] }}"
  cut: "{{ Environ.LOGIN[Data.start:] }}"
  start: 1
  room: "{{ upper(Environ.ROOM) }}"
END
applies m.yaml --diff --hiera outer.yaml; hidden "the diff"
has_text <(xargs </srv/out) 'only-for-this-test ackup:only-for-this-test BACKUP:ONLY-FOR-THIS-run backup:only-for-this-tes FIRST-FLOOR'
grep -q FIRST-FLOOR out.txt || fail "the diff hides a harmless value"
ends 0 ccm hiera parse --explain --hiera outer.yaml m.yaml; hidden --explain
echo "data: {port: \"{{ int(upper(Environ.LOGIN)) }}\"}" >all.yaml
refuses 1 'it reads a secret'; hidden "the error"
