# A run with --undo-on-failure dies together with its watcher, as in a power cut. It has broken the manifest of the next run.
# Right: each command that may change the machine first undoes it, and so do history and confirm. Commands that only look do not.
need pgrep
echo '- exec: [{/bin/true: {}}]' | manifest next.yaml
cp next.yaml good.yaml
manifest <<'EOF'
- file: [{/case/next.yaml: {ensure: present, content: "ccm: [\n"}}]
- exec: [{crash: {provider: shell, command: "kill -KILL $(pgrep -P $PPID -f 'undo --watc[h]') $PPID", undo: "true"}}]
EOF
run=0 journal=/var/lib/ccm/journal
crash() { ends 137 ccm apply "${@:---undo-on-failure}" m.yaml; run=$((run + 1)); is_open || fail "set-up: run $run is not open"; }
is_open() { [ -e $journal/$run.running ] && ! cmp -s next.yaml good.yaml; }
is_undone() { [ -e $journal/$run.undone ] && cmp -s next.yaml good.yaml; }
# undoes CODE ARGUMENTS: this call of ccm undoes the run.
undoes() { ends "$1" ccm "${@:2}"; is_undone || fail "ccm ${*:2} does not undo run $run: $(cat out.txt)"; }

crash
for flag in --noop --render --monitor-only; do applies $flag good.yaml; done
ends 0 ccm undo --noop
ends 0 ccm check good.yaml
ends 0 setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/nonexistent ccm history
is_open || fail "a command that only looks has changed the machine"
undoes 0 apply next.yaml
grep -q 'Run 1 is undone: a crash, a kill or a reboot has cut it short' out.txt || fail "no reason: $(cat out.txt)"
crash; undoes 0 ensure exec /bin/true
crash; undoes 1 apply missing.yaml
crash; undoes 1 confirm
crash; undoes 0 undo
crash; ccm history --json >shown 2>out.txt && is_undone || fail "history does not undo the run: $(cat out.txt)"
[ "$(head -1 shown)" = '[' ] && ! grep -q running shown || fail "history prints: $(cat shown)"
crash --confirm-within 1h --allow-irreversible; undoes 0 history

# What somebody has repaired by hand in the meantime is not lost.
crash; echo '# mine' >next.yaml; undoes 0 history
grep -rqx '# mine' /var/lib/ccm/backups || fail "the edit is lost"

# While another process has the run lock, nothing is undone.
crash; ends 1 flock /run/ccm.lock ccm apply --lock-timeout 1s good.yaml
is_open || fail "undone without the lock"
mkdir -p /etc/choria/ccm && echo 'manifests: [/case/next.yaml]' >/etc/choria/ccm/agent.yaml
ccm agent 2>agent.log & agent=$!
within 30 is_undone || fail "the agent does not undo the run: $(tail -2 agent.log)"
kill $agent; wait $agent

# On a router, a reboot empties /var and /run.
restart() { mount -t tmpfs none /var && mount -t tmpfs -o mode=755 none /run && mkdir /var/lib; }
restart; run=0 journal=/etc/ccm-state/journal
crash; restart; undoes 0 apply next.yaml
