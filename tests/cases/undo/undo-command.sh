# An undo command needs the user, directory and variables of its resource. Another one fails.
# Right: it gets them, and its text is not evaluated again. The failure stops nothing, shows no secret, and blocks no later run.
useradd -M olaf && install -d -o olaf /srv/work && echo old >/srv/conf
manifest <<'EOF'
- file: [{/srv/conf: {ensure: present, content: "new\n"}}]
- exec:
    - first: {provider: shell, command: "true", undo: "echo $USER $TOKEN '{{ Facts.note }}' >undone",
              user: olaf, cwd: /srv/work, environment: [TOKEN=hidden-word]}
    - second: {provider: shell, command: "true", undo: "echo $TOKEN; false", environment: [TOKEN=hidden-word]}
    - no effect: {command: "false", unchanged_if: 1}
    - inner: {command: /usr/local/bin/ccm ensure file /srv/inner present --content x, undo: rm -f /srv/inner}
EOF
echo 'note: "{{ 1 + 1 }}"' >facts.yaml
applies --undoable --facts facts.yaml m.yaml
ccm undo >out.txt 2>&1
[ $? = 4 ] && grep -q 'undoing exec#second' out.txt || fail "the failure is not named: $(cat out.txt)"
! grep -q 'no effect' out.txt || fail "a command without an effect counts as a change"
[ "$(cat /srv/work/undone)" = "olaf hidden-word {{ 1 + 1 }}" ] || fail "the command got: $(cat /srv/work/undone)"
grep -q old /srv/conf && [ ! -e /srv/inner ] || fail "the other steps were not taken"
! grep -rq hidden-word out.txt /var/lib/ccm || fail "a secret is shown or kept"
applies --facts facts.yaml m.yaml
