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

# Public keys may contain a short secret, or equal it. Their values stay as hidden as they were.
echo 'data: {user: admin, method: password}' >secret.yaml
echo 'data: {rights: {admin_port: 81, password: another-canary}}' >all.yaml
strict $'  secrets: [secret.yaml]\n  shared_data: [all.yaml]' <<<'- apply: [role.yaml: {data: {rights: "{{ Data.rights }}"}}]'
applies --format json m.yaml; grep '"type":"apply"' out.txt >event.txt
grep -q '"admin_port":81' event.txt && exits 1 grep another-canary event.txt || fail "$(cat event.txt)"
