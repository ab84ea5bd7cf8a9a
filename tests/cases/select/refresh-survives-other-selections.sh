# A strict site has a subscriber in one role, and its files in an earlier and a later role. The user selects one role after the other.
# Right: each run names the waiting refresh, without the secret in the command. Selecting the subscriber runs it once.
echo 'data: {token: lantern-4471}' >secret.yaml; chmod 600 secret.yaml
manifest early.yaml <<<'- line: [/srv/list: {line: early}]'
manifest late.yaml <<<'- line: [/srv/list: {line: late}]'
manifest other.yaml <<<'- file: [/srv/other: {ensure: present}]'
manifest daemon.yaml <<'END'
- exec: ["echo {{ Data.token }} >>/srv/ran": {provider: shell, refreshonly: true, subscribe: ["line#/srv/li*"]}]
END
manifest <<<'- apply: [early.yaml: {}, daemon.yaml: {}, late.yaml: {}, other.yaml: {}]'
printf '  %s\n' 'strict: true' 'secrets: [secret.yaml]' >>m.yaml
waits() {
    applies m.yaml --select "$@"
    grep -q 'exec#echo.* is not selected, so its refresh waits (.*daemon.yaml:3' out.txt || fail "$* does not name the refresh: $(cat out.txt)"
    exits 1 grep -q lantern out.txt || fail "the secret is shown"
}
for role in early late; do
    grep -v $role <<<$'early\nlate' >/srv/list
    waits $role.yaml; waits other.yaml; waits other.yaml --noop; waits $role.yaml --format json
    [ ! -e /srv/ran ] || fail "the unselected subscriber has run"
    applies m.yaml --select daemon.yaml
    has_text /srv/ran lantern-4471; rm /srv/ran
    stable m.yaml --select other.yaml
    exits 1 grep -q waits out.txt || fail "a refresh is named after it has run"
    stable
done
