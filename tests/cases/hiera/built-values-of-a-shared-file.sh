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
