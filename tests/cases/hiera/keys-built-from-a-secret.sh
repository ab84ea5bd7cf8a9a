# A map in the data has a secret as its key, and another map is read from a secret in JSON.
# Right: no output shows the first key. The keys of the JSON stay readable.
. "$LIB/strict.sh"
echo "data: {token: only-for-this-test, login: '{\"account\": \"another-canary\"}'}" >secret.yaml
manifest role.yaml <<<'- file: [/srv/role: {content: "{{ toJSON(Data.rights) }}"}]'
strict '  secrets: [secret.yaml]
data:
  rights: "{{ fromPairs([[Data.token, true], [upper(Data.token), true]]) }}"
  text: "{{ toJSON(fromPairs([[\"x\" + upper(Data.token)[:9], 1]])) }}"
  again: "{{ fromJSON(Data.text) }}"
  parsed: "{{ fromJSON(Data.login) }}"' <<'EOF'
- file:
    - /srv/account: {content: "{{ toJSON(Data.rights) }} {{ Data.parsed.account }}"}
    - /srv/rights.json: {into: json, values: "{{ Data.rights }}"}
- apply: [role.yaml: {data: {rights: "{{ Data.rights }}"}}]
EOF
for command in 'hiera parse --explain' 'apply --noop --diff --format json' 'apply --noop --diff --format report' 'apply --diff'; do
    read -ra words <<<"$command"
    ends 0 ccm "${words[@]}" m.yaml
    exits 1 grep -iE 'only-for-|another-canary' out.txt || fail "$command prints a secret"
    grep -q account out.txt || fail "$command hides a key of the JSON"
done
has_text <(tr -d ' \n' </srv/role) '{"ONLY-FOR-THIS-TEST":true,"only-for-this-test":true}'

# A resource builds a key from a short secret. A key that the manifest spells out may contain a secret too.
echo 'data: {user: admin, pin: k7x2, method: password}' >secret.yaml
echo 'data: {rights: {port: 81, password: another-canary}}' >all.yaml
strict $'  secrets: [secret.yaml]\n  shared_data: [all.yaml]' <<'EOF'
- file: [/srv/doors.json: {into: json, values: {"door_{{ Data.pin }}": 1, admin_port: 82}}]
- apply: [role.yaml: {data: {rights: "{{ Data.rights }}"}}]
EOF
applies --format json m.yaml; grep -e '"type":"apply"' -e doors.json out.txt >event.txt
grep -q '"port":81' event.txt && grep -q '"admin_port":' event.txt || fail "$(cat event.txt)"
exits 1 grep -e another-canary -e k7x2 event.txt || fail "an event shows a secret"
has_text <(tr -d ' \n' </srv/doors.json | grep -o door_k7x2) door_k7x2
