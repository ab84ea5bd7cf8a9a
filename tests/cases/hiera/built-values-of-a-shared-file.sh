# One shared file has values, and others that are built from them and from a secret.
# Right: they follow the group and the machine, beat a role's default and keep their type. The secret is not printed.
. "$LIB/strict.sh"
cat >all.yaml <<'EOF'
data:
  domain: example.org
  port: 80
  sites: [{name: "www.{{ Data.domain }}", port: "{{ Data.port + 1 }}", root: /srv}]
  login: "app:{{ Data.token }}"
  loud: "{{ upper(Data.login) }}"
EOF
echo 'data: {port: 90}' >group.yaml
echo 'data: {token: "only-for-this-test"}' >secret.yaml
mkdir web; manifest web/manifest.yaml <<'EOF'
- file:
    - /srv/web: {each: "{{ Data.sites }}", content: "{{ Item.name }} {{ Item.port + 1 }} {{ Item.root }} {{ Data.login }}"}
EOF
echo 'data: {sites: []}' >>web/manifest.yaml
strict $'  shared_data: [all.yaml, group.yaml]\n  secrets: [secret.yaml]\ndata: {box: nas, domain: "{{ Data.box }}.example"}' <<<'- apply: [{web: {}}]'
applies m.yaml --diff
has_text /srv/web 'www.nas.example 92 /srv app:only-for-this-test'
ccm hiera parse --explain m.yaml >>out.txt 2>&1 || fail "no explanation"
exits 1 grep -qi only-for-this-test out.txt || fail "the secret is printed"

# site FILES [DATA]: m.yaml lists these shared files, and applies role.yaml.
site() { strict "  shared_data: [$1]"$'\n'"data: {${2-}}" <<<'- apply: [role.yaml: {}]'; }
# role [FILES]: role.yaml lists these shared files, and writes `relay`.
role() { manifest role.yaml <<<'- file: [/srv/out: {content: "{{ Data.relay }}"}]'; echo "  shared_data: [${1-}]" >>role.yaml; }

# A computed name cannot find a key of the same file. A piped name can.
role; site all.yaml
echo "data: {stage: live, relay_live: mail, relay: \"{{ Data['relay_' + Data.stage] ?? 'none' }}\"}" >all.yaml
refuses 1 'relay finds nothing in Data as a whole'
echo "data: {host: mail, relay: \"{{ 'data.host' | lookup('none') }}\"}" >all.yaml
applies; has_text /srv/out mail

# The machine gives the missing key or the whole value, also if the role lists the file again.
echo 'data: {domain: null, relay: "mail.{{ Data.domain }}"}' >all.yaml
site all.yaml 'relay: fixed'; applies; has_text /srv/out fixed
role all.yaml; site all.yaml 'domain: nas.example'; applies; has_text /srv/out mail.nas.example

# With a further file, the role loses the machine's value.
sed -i s/null/example.org/ all.yaml; role 'all.yaml, group.yaml'
refuses 1 "domain replaces the caller's own value"

# Each value that reads the earlier value of a changed key is named.
echo 'data: {domain: group.example, www: "www.{{ Data.domain }}", relay: "mx.{{ Data.domain }}"}' >group.yaml
role; site 'all.yaml, group.yaml'
refuses 1 'relay does not see the domain'
grep -q 'www does not see the domain' out.txt || fail "only the value that is read is named"

# A first file may ask for a key that other machines have in an earlier file.
echo "data: {relay: \"{{ 'host' in Data ? Data.host : 'none' }}\"}" >all.yaml
site all.yaml; applies; has_text /srv/out none

# A file that a role lists again follows the machine, and not the role's default.
echo 'data: {relay: "mail.{{ Data.zone }}"}' >all.yaml; echo 'data: {size: 1}' >group.yaml
role 'all.yaml, group.yaml'; echo 'data: {zone: default.example}' >>role.yaml
site all.yaml 'zone: nas.example'; applies; has_text /srv/out mail.nas.example
