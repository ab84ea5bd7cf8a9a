# Both revisions depend on facts, on `--hiera`, and on secrets that are readable, missing in the old checkout, or missing in both.
# Right: both get the same data, no secret is shown, and what needs a missing secret is listed as not checked.
. "$LIB/since.sh"
first='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB'
second='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgIC'
manifest old/m.yaml <<<'- package: [a: {ensure: present}, "{{ Data.tool }}": {ensure: present}]'
manifest new/m.yaml <<<"- package: [a: {ensure: present, control: {if: Facts.role == 'gate'}}, vim: {ensure: present}]"
echo 'role: gate' >gate.yaml
compares --hiera <(echo 'data: {tool: vim}') --facts gate.yaml --facts <(echo 'role: nas'); has_dropped package#a
jq -e '.dropped[0].facts | length == 1 and .[0] != "gate.yaml"' out.json >/dev/null || fail "the machines are $(jq -c .dropped out.json)"
says 'with /dev/fd/'
echo 'data: {tool: nano}' >data.yaml
compares --hiera data.yaml --fact role=gate; has_dropped package#nano

# revision FOLDER KEYS SETTING: writes a manifest in which every resource needs a secret.
revision() {
    mkdir -p "$1/role"
    printf '%s\n' 'data: {token: "", name: role}' 'ccm:' '  resources: [file: {name: "/srv/{{ Data.name }}", ensure: present, content: "{{ Data.token }}"}]' >"$1/role/manifest.yaml"
    manifest "$1/m.yaml" <<END
- user: {name: "{{ Item }}", each: [ann], password: "{{ Data.hash }}", authorized_keys: [$2]}
- user: {name: bob, authorized_keys: "{{ Data.keys }}"}
- file: {name: /srv/ini, ensure: present, into: ini, values: {db: {password: "{{ Data.token }}", $3}}}
- uci: {name: wireless.main, options: {key: "{{ Data.token }}", $3}}
- line: {name: /srv/lines, line: "token {{ Data.token }}"}
- exec: {name: "/bin/echo {{ Data.token }}"}
- apply: {name: role, data: {token: "{{ Data.token }}"}}
- apply: {name: role, alias: db, data: {token: "db://app:{{ Data.token }}@db", name: "{{ Data.name ?? '$1' }}"}}
- archive: {name: /srv/a.tgz, ensure: present, url: "https://example.org/a.tgz?{{ Data.token }}"}
END
    echo '  secrets: [secrets.yaml]' >>"$1/m.yaml"
}
revision old "'$first', '$second'" 'port: 1'; revision new "'$first'" ''
compares; has_dropped user#ann file#/srv/ini uci#wireless.main file#/srv/old
open() { jq -r '[.not_checked[].message | capture("what stays of (?<id>[^:]*)").id] | join(" ")' out.json; }
[ "$(open)" = user#bob ] || fail "without secrets, these are not compared: $(open)"
(umask 077; echo "data: {token: hunter2hunter2, hash: '\$6\$salt\$hash', keys: ['$second']}" >new/secrets.yaml)
compares; has_dropped user#ann file#/srv/ini uci#wireless.main file#/srv/old
[ -z "$(open)" ] || fail "with the secrets of the new revision, these are not compared: $(open)"

# Only the old revision has these secrets, and its names and keys contain them.
mv new/secrets.yaml old/
manifest old/m.yaml <<'END'
- file: {name: "/srv/{{ Data.token }}", ensure: present}
- file: {name: /srv/json, ensure: present, into: json, values: {"{{ Data.token }}": 1}}
- line: {name: /srv/lines, line: "token {{ Data.token }}"}
END
echo '  secrets: [secrets.yaml]' >>old/m.yaml
manifest new/m.yaml <<<'- exec: {name: /bin/true}'
compares; has_dropped file#/srv/REDACTED file#/srv/json line#/srv/lines
exits 1 grep hunter2 out.json err.txt || fail "a secret is shown"
# Without the secret, the name of the first file is not known.
rm old/secrets.yaml
compares; has_dropped no list

# A line that gets a secret may be the same line.
manifest old/m.yaml <<<'- line: {name: /srv/lines, line: token abc}'
manifest new/m.yaml <<<'- line: {name: /srv/lines, line: "token {{ Data.token }}"}'
echo '  secrets: [secrets.yaml]' >>new/m.yaml
compares; has_dropped
[ "$(open)" = line#/srv/lines ] || fail "the line is not listed as not checked"
