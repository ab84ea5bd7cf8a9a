# A shared file builds a value from a key that a later file, --hiera, a secret or the machine sets differently.
# Right: the value follows the machine. The others stop the run, but only if a resource reads the value.
# Tier: slow
. "$LIB/levels.sh"
echo 'data: {domain: example.org, password: changeme, stage: test}' >all.yaml
cat >web.yaml <<'END'
data:
  db: {host: "db.{{ Data.domain }}", port: 5432}
  login: "app:{{ Data.password }}"
  accounts: [{name: app, key: "{{ Data.password }}"}]
  zone: "{{ Data.site ?? 'main' }}"
  memory: small
hierarchy: {order: ["stage:{{ Data.stage }}"]}
overrides: {"stage:live": {memory: large}}
END
echo 'data: {url: "https://{{ Data.db.host }}"}' >app.yaml
echo 'data: {password: "k3Jx9qLm"}' >private.yaml
# site KEY [DATA OF THE LAST FILE [OWN DATA [PROPERTIES]]]: m.yaml writes that key.
site() {
    data=${3-} writes "content: '{{ Data.$1 }}', ${4-}"
    sed -i 's/^data:/  shared_data: [all.yaml, web.yaml, app.yaml, last.yaml]\n&/' m.yaml
    echo "data: {${2-}}" >last.yaml
}
with_secrets() { sed -i 's/^data:/  secrets: [private.yaml]\n&/' m.yaml; }

site db.host 'domain: staging.org'; is stop 'db.host is built from domain'
site url 'domain: staging.org'; is stop 'is built from domain'
site memory 'stage: live'; is stop 'memory is built from stage'
site memory 'stage: staging'; is silent ''
site db.port 'domain: staging.org'; is silent ''
site db.host 'domain: staging.org, db: {host: mine}'; is silent ''
site db.host '' 'domain: gate.org'; is silent ''; wrote db.gate.org
echo 'data: {domain: hiera.org}' >hiera.yaml; chmod 600 hiera.yaml
site db.host; with_secrets; is stop 'db.host is built from domain' --hiera hiera.yaml

site login; with_secrets; is stop 'login is built from password, which a secret sets'
exits 1 grep k3Jx9qLm ./*.txt || fail "the secret is shown"
site login; is stop 'login is built from password' --hiera private.yaml
site password; with_secrets; is silent ''
# Only what is evaluated and written counts.
site 'password ?? Data.login'; with_secrets; is silent ''
site 'accounts[0].name'; with_secrets; is silent ''
site 'accounts[0].key'; with_secrets; is stop 'accounts is built from password'
site login '' '' 'template: false'; with_secrets; is silent ''
site login '' '' 'replace: false'; with_secrets; touch /srv/out
sed -i 's/^ccm:$/&\n  strict: true/' m.yaml; stable
site stage; with_secrets; sed -i 's/^ccm:$/&\n  pre_message: "{{ Data.login }}"/' m.yaml; is silent ''
site stage; with_secrets; sed -i 's/Data.stage/lookup("data." + "login")/' m.yaml; is stop 'is built from password'
site db 'domain: staging.org'; sed -i 's/Data.db/toJSON(&)/' m.yaml; is stop 'db.host is built from domain'
site zone '' 'site: branch'; is silent ''; wrote branch
site zone '' 'site: branch, zone: mine'; is silent ''; wrote mine
site login '' '' 'control: {if: "false"}'; with_secrets; is silent ''
site stage '' '' "control: {if: \"Data.login == 'guest'\"}"; with_secrets; is stop 'login is built from password'

# A record of facts keeps its order and the second spelling of its fields.
echo 'data: {memory: "{{ Data.stage == \"test\" ? Facts.memory.virtual : Facts.memory.swap }}"}' >record.yaml
for stage in test live; do
    site 'memory.Total ?? "none" }} {{ keys(Data.memory) | join(",") }} {{ toJSON(Data.memory)[:8]' "stage: $stage"
    sed -i 's/web.yaml, app.yaml/record.yaml/; s/^ccm:$/&\n  allow_warnings: [earlier-value]/' m.yaml; applies; mv /srv/out $stage.txt
done
grep -q '^[0-9]' live.txt || fail "the field is lost: $(cat live.txt)"
has_text live.txt "$(cat test.txt)"

# The value is read in a role's template, unless the role is skipped or gets another value.
echo '[[ Data.login ]]' >login.jet
manifest role.yaml <<<"- file: [/srv/role: {ensure: present, content: \"{{ jet('login.jet') }}\"}]"
role() { site "${2-stage}"; with_secrets; sed -i "s/^  shared_data/    - apply: [role.yaml: {$1}]\n&/" m.yaml; rm -f /srv/role; }
role ''; is stop 'login is built from password'
role '' login; is stop 'login is built from password'
role 'data: "{{ Data }}"'; is stop 'login is built from password'
role 'control: {if: "false"}'; is silent ''
role 'data: {login: guest}'; is silent ''
echo '[[ db := Data.db ]][[ db.port ]][[ if Data.stage == "live" ]][[ Data.login ]][[ end ]]' >login.jet
role ''; is silent ''
mkdir go; echo '{{ .data.login }}' >go/login
manifest role.yaml <<<'- scaffold: [/srv/go: {ensure: present, source: go, engine: go}]'
role ''; is stop 'login is built from password'
