# Commands have secrets in their names, and the secrets change or move while a refresh is due. Each is tried with and without --root.
# Right: no refresh is lost, none that was done is repeated, and no secret is stored.
# Tier: slow
need busybox
data() { (umask 077 && echo "data: {$1}" >secret.yaml); }
# runs CODE WORDS: the run ends with that code, and its commands write these words.
runs() {
    : >"$top/srv/ran"
    ends "$1" ccm apply ${top:+--root "$top"} --hiera secret.yaml m.yaml
    [ "$(xargs <"$top/srv/ran")" = "$2" ] || fail "${top:-live}, line ${BASH_LINENO[0]}: '$(xargs <"$top/srv/ran")', not '$2'"
    [ "$(cat "$top"/var/lib/ccm/pending/* 2>/dev/null | grep -c word-)" = 0 ] || fail "stored: $(cat "$top"/var/lib/ccm/pending/*)"
}
# commands <<EOF: a manifest with a file that changes, and commands that subscribe to it.
commands() {
    rm -f "$top"/srv/{conf,go}
    [ -z "$(ls "$top/var/lib/ccm/pending" 2>/dev/null)" ] || fail "${top:-live}: a record stays: $(cat "$top"/var/lib/ccm/pending/*)"
    { printf '%s\n' '- file: [/srv/conf: {ensure: present}]' '- exec:' \
        '    - defaults: {provider: shell, refreshonly: true, subscribe: ["file#/srv/conf"]}'; cat; } | manifest
}
busybox_system disk && mkdir disk/srv
for top in '' disk; do
    commands <<'EOF'
    - echo {{ Data.a }} >>/srv/ran: {}
    - echo {{ Data.b }} >>/srv/ran: {control: {if: "fileExists('/srv/go')"}}
EOF
    data 'a: word-1, b: word-2'; runs 0 word-1
    data 'a: word-2, b: word-3'; runs 0 ''
    touch "$top/srv/go"; runs 0 word-3; runs 0 ''

    # The subscriber follows a command whose name has a secret.
    commands <<'EOF'
    - echo {{ Data.a }} >>/srv/ran: {}
    - test -e /srv/go && echo next >>/srv/ran: {subscribe: ["exec#echo {{ Data.a }} >>/srv/ran"]}
EOF
    runs 4 word-2; runs 4 ''
    data 'a: word-4'; touch "$top/srv/go"; runs 0 next; runs 0 ''

    # A role that is skipped follows such a command.
    manifest role.yaml <<<'- exec: [echo role >>/srv/ran: {provider: shell, refreshonly: true, subscribe: ["exec#echo word-4 >>/srv/ran"]}]'
    commands <<'EOF'
    - echo {{ Data.a }} >>/srv/ran: {}
- apply: [role.yaml: {control: {if: "fileExists('/srv/go')"}}]
EOF
    runs 0 word-4; runs 0 ''
    touch "$top/srv/go"; runs 0 role; runs 0 ''

    # Only the secret tells these apart. An image has no digest of it, so it repeats them.
    commands <<'EOF'
    - test {{ Item }} != word-2 -o -e /srv/go && echo {{ Item }} >>/srv/ran: {each: "{{ Data.all }}"}
EOF
    data 'all: [word-1, word-2]'; runs 4 word-1
    data 'all: [word-2, word-1]'; touch "$top/srv/go"; runs 0 "word-2${top:+ word-1}"; runs 0 ''

    # A failure ends a role between two such commands.
    manifest role.yaml <<'EOF'
- file: [/srv/part: {ensure: present}]
- exec:
    - defaults: {provider: shell, refreshonly: true, subscribe: ["file#/srv/part"]}
    - echo {{ Item }} >>/srv/ran: {each: "{{ Data.all[0:1] }}"}
    - test -e /srv/go: {}
    - echo {{ Item }} >>/srv/ran: {each: "{{ Data.all[1:] }}"}
EOF
    echo '  fail_on_error: true' >>role.yaml
    commands <<<'- apply: [role.yaml: {data: {all: "{{ Data.all }}"}}]'
    runs 4 word-2
    touch "$top/srv/go"; runs 0 "${top:+word-2 }word-1"; runs 0 ''
    commands </dev/null
done
