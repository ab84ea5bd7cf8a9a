# A map in the data has a secret as its key, and another map is read from a secret in JSON.
# Right: no output shows the first key. The keys of the JSON stay readable.
. "$LIB/strict.sh"
echo "data: {token: only-for-this-test, login: '{\"account\": \"another-canary\"}'}" >secret.yaml
manifest role.yaml <<<'- file: [/srv/role: {content: "{{ toJSON(Data.rights) }}"}]'
strict '  secrets: [secret.yaml]
data:
  rights: "{{ fromPairs([[Data.token, true], [upper(Data.token), true]]) }}"
  parsed: "{{ fromJSON(Data.login) }}"' <<'EOF'
- file:
    - /srv/account: {content: "{{ toJSON(Data.rights) }} {{ Data.parsed.account }}"}
    - /srv/rights.json: {into: json, values: "{{ Data.rights }}"}
- apply: [role.yaml: {data: {rights: "{{ Data.rights }}"}}]
EOF
for command in 'hiera parse --explain' 'apply --noop --diff --format json' 'apply --noop --diff --format report' 'apply --diff'; do
    read -ra words <<<"$command"
    ends 0 ccm "${words[@]}" m.yaml
    exits 1 grep -iE 'only-for-this-test|another-canary' out.txt || fail "$command prints a secret"
    grep -q account out.txt || fail "$command hides a key of the JSON"
done
has_text /srv/role '{"ONLY-FOR-THIS-TEST":true,"only-for-this-test":true}'
