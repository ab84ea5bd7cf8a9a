# The user makes each mistake of docs/troubleshooting.md.
# Right: ccm prints the message that the page quotes for it.
. "$LIB/recipes.sh"
need setpriv systemctl
# shows HEADING CODE COMMAND... <<<RESOURCES: with these resources in m.yaml, the command prints the message of that section.
shows() {
    local message
    message=$(section troubleshooting "$1" | sed -n '/^```text/{n;p}')
    manifest; ends "${@:2}" --format report m.yaml
    [ -n "$message" ] && grep -qF -- "$message" out.txt || fail "$1: no '$message' in: $(cat out.txt)"
    shown=$((shown + 1))
}
shows 'My service did not restart' 4 ccm apply <<'END'
- file: [/srv/a.conf: {ensure: present}]
- exec: [/bin/false: {refreshonly: true, subscribe: ["file#/srv/*"]}]
- file: [/srv/b.conf: {ensure: present}]
END
shows 'ccm refuses what I mean' 1 ccm apply <<'END'
- file:
    - /srv/greeting:
        content: Hello,
END
shows 'Permission denied' 4 setpriv --reuid 65534 env HOME=/tmp ccm apply <<<'- file: [/etc/motd: {ensure: present, content: Hello}]'
shows '`${VAR}` fails in a script' 4 ccm apply <<<'- file: [/srv/script: {ensure: present, content: "cd ${HOME}"}]'
shows 'A pipe or redirection is refused' 1 ccm apply <<<'- exec: ["echo a > /srv/a": {}]'
shows 'A value is missing' 4 ccm apply <<<'- file: [/srv/port: {ensure: present, content: "{{ Data.port }}"}]'
shows 'A directory does not exist' 4 ccm apply <<<'- file: [/srv/app/a.conf: {ensure: present}]'
shows 'Every run changes something' 0 ccm apply <<'END'
- file: [/srv/list: {ensure: present, content: "a\n"}]
- line: [/srv/list: {line: b}]
END
shows 'The diff shows no content' 0 ccm apply --diff <<<'- file: [/srv/private: {ensure: present, content: Hello, mode: "0600"}]'
shows 'A trial is refused' 1 ccm apply --confirm-within 10m <<<'- exec: [/bin/true: {}]'
manifest <<<'- file: [/srv/first: {ensure: present}]'; applies --confirm-within 10m m.yaml
shows 'ccm waits for a confirmation' 1 ccm apply <<<'- file: [/srv/second: {ensure: present}]'
[ "$(grep -c '^```text' "$PAGES/troubleshooting.md")" = "$shown" ] || fail "the page has a message that this case does not provoke"
