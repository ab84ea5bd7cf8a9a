# A new user writes a command that starts with `cd DIR &&`.
# Right: the failure names `provider: shell`, as `ccm check` does.
manifest <<'END'
- exec:
    - build: { command: cd /srv && touch built, creates: /srv/built }
END
refuses 1 'provider: shell'
refuses 1 'provider: shell' --noop m.yaml

manifest <<<'- exec: [build: { command: export A=$(date), tries: 2 }]'
refuses 4 'provider: shell'
refuses 4 'program export not found' --noop m.yaml
grep -q 'export not found.*provider: shell' out.txt || fail "the dry run's error has no advice"

for guard in unless onlyif; do
    manifest <<<"- exec: [build: { command: touch /srv/built, $guard: cd ~/built }]"
    applies --noop m.yaml
    grep -q 'provider: shell' out.txt || fail "the dry run has no advice for $guard"
    refuses 4 "running $guard"
    grep -q "running $guard.*provider: shell" out.txt || fail "the error of $guard has no advice"
done

for properties in 'command: cd /srv' 'command: touch /srv/built, unless: cd /srv'; do
    manifest <<<"- exec: [build: { $properties }]"
    refuses 4 'cd needs `provider: shell`; or set `cwd`'
done
