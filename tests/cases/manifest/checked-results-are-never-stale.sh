# The run reuses what its check has evaluated. Something in a converged run rewrites a template and a role first.
# Right: the later resources get the new text, whatever has rewritten it.
cat >rewrite <<'END'
#!/bin/sh
echo new >/case/text; sed -i s/old/new/ /case/role.yaml
END
chmod +x rewrite
# site RESOURCE: a converged site that starts with this resource.
site() {
    echo old >text; cp text /srv/a; printf old >/srv/b; touch /srv/done
    manifest role.yaml <<<'- file: [/srv/b: {content: old}]'
    { echo "$1"; echo '- file: [/srv/a: {content: "{{ file(`text`) }}"}]'; echo '- apply: [role.yaml: {}]'; } | manifest
}
is_new() { [ "$(cat /srv/a /srv/b | xargs)" = 'new new' ] || fail "stale after $1: $(cat /srv/a /srv/b)"; }
while read -r resource; do
    site "$resource"; applies; is_new "$resource"
done <<'END'
- exec: [/case/rewrite: {}]
- exec: [/bin/false: {unless: /case/rewrite}]
- file: [/srv/done: {ensure: present, health_checks: [command: /case/rewrite]}]
- file: [/srv/done: {ensure: present, control: {unless: succeeds('/case/rewrite')}}]
- file: [/srv/done: {content: "{{ output('/case/rewrite', '') }}"}]
END
site '- file: [/case/text: {content: "new\n"}]
- line: [/case/role.yaml: {pattern: /srv/b, line: "    - file: [/srv/b: {content: new}]"}]'
applies; is_new "two edits"

# Another run holds the lock, and rewrites the files.
site '- file: [/srv/done: {ensure: present}]'
manifest other.yaml <<<"- exec: [sh -c 'touch /case/held; until test -e /case/go; do sleep 0.1; done; /case/rewrite': {}]"
ccm apply other.yaml >other.txt 2>&1 &
within 30 test -e held || fail "setup: $(tail -n 1 other.txt)"
ccm apply m.yaml >out.txt 2>&1 & waiting=$!
within 30 sh -c "ls -l /proc/$waiting/fd | grep -q ccm.lock" || fail "setup: the run does not wait"
touch go; wait $waiting || fail "apply exits $?"; is_new "another run"
