# A run replaces a secret in a readable file, and removes a private directory. It ends, or is killed.
# Right: the diff of the undo shows neither secret, nor the file of that directory.
printf 'port=1\n\npassword=old-horse\n' >/srv/app.conf; mkdir -m 700 /srv/closed; echo closed-horse >/srv/closed/a
install -m 600 /dev/stdin private.yaml <<<'data: {password: new-horse, key: private-mule}'
manifest <<'END'
- file:
    - /srv/app.conf: {ensure: present, content: "port=2\n\npassword={{ Data.password }}\n"}
    - /srv/key: {ensure: present, mode: "0600", content: "{{ Data.key }}"}
    - /srv/closed: {ensure: absent, force: true}
END
applies --undoable --hiera private.yaml m.yaml
exits 1 grep -r mule /var/lib/ccm || fail "the secret of a private file is stored"
ends 0 ccm undo --diff
exits 1 grep -E 'horse|mule' out.txt || fail "a secret is shown"
grep -q '^+port=1' out.txt || fail "the diff is missing: $(cat out.txt)"
exits 1 grep -r horse /var/lib/ccm || fail "a secret stays in the journal"

echo '    - exec: [kill -KILL $PPID: {provider: shell, undo: "true"}]' >>m.yaml
ends 137 ccm apply --undoable --hiera private.yaml m.yaml
ends 0 ccm undo --noop --diff
exits 1 grep -E 'horse|mule' out.txt || fail "a secret of the killed run is shown"
