# ccm gets KILL or ABRT in the middle of a run, while a command is still at work. Nobody starts ccm again.
# Right: with --undo-on-failure the command is ended, and files and refreshes go back. `ccm undo` then leaves the run before alone.
# With --undoable alone the changes stay, and the history says that the run was cut short.
echo old | tee /srv/a >/srv/loaded
ends 0 ccm ensure --undoable file /srv/earlier present --content kept
# The output is more than a pipe holds, so ccm has begun to wait for the command before it gets the signal.
manifest <<'EOF'
- file: [{/srv/a: {ensure: present, content: "new\n"}}]
- exec: [{cp /srv/a /srv/loaded: {refreshonly: true, subscribe: ["file#/srv/a"]}}]
- exec: [{crash: {provider: shell, command: "echo $$ >/case/command; head -c 2000000 /dev/zero; kill -$(cat /case/signal) $PPID; sleep 9999", undo: "true"}}]
EOF
ulimit -c 0
run=1
for row in KILL:137 ABRT:134; do
    echo "${row%:*}" >signal; run=$((run + 1))
    ends "${row#*:}" ccm apply --undo-on-failure m.yaml
    within 30 test -e /var/lib/ccm/journal/$run.undone || fail "$row: not undone: $(ls /var/lib/ccm/journal)"
    [ "$(cat /srv/a /srv/loaded | xargs)" = "old old" ] || fail "$row: not as before"
    ! grep -qs sleep "/proc/$(cat command)/cmdline" || fail "$row: the command goes on"
    ends 0 ccm undo
    grep -q "Run $run was undone already" out.txt && [ -e /srv/earlier ] || fail "$row: undo says: $(cat out.txt)"
done
[ ! -e /var/lib/ccm/backups ] || fail "files of the run itself are in the backups"

ends 134 ccm apply --undoable m.yaml
ends 0 ccm history 4
grep -q '^4 .* kept ' out.txt && grep -q '  a crash, a kill or a reboot has cut it short' out.txt || fail "history: $(cat out.txt)"
ends 0 ccm history --json 4
grep -q '"aborted": true' out.txt && grep -q new /srv/a || fail "the run does not stay: $(cat out.txt)"
ends 0 ccm undo
grep -q old /srv/a && [ -e /srv/earlier ] || fail "undo does not take it back"
ends 0 ccm undo
[ ! -e /srv/earlier ] || fail "undo does not reach the first run"

# The watcher ends with a good run, and a ccm that a resource starts leaves the run alone.
echo '- exec: [{nested: {provider: shell, command: "ccm history >/case/nested && ccm ensure exec /bin/true", undo: "true"}}]' | manifest
applies --undo-on-failure m.yaml
grep -q '^5 .* running ' nested || fail "nested history: $(cat nested)"
has_no_watcher() { ! grep -qsa 'undo.--watc[h]' /proc/[0-9]*/cmdline; }
within 10 has_no_watcher && [ -e /var/lib/ccm/journal/5.kept ] || fail "a good run is not kept, or its watcher stays"
