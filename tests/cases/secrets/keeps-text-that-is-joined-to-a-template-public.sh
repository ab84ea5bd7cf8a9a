# A file joins a template with a secret to a public header.
# Right: a diff shows the header in other files, and hides the secret in each of its forms.
. "$LIB/secret-data.sh"
echo '# Managed by us' >h.tpl
printf 'user=app\npassword={{ Data.password }}\n' >t.tpl
manifest <<'END'
- file:
    - /srv/a: {content: "{{ template('h.tpl') + template('t.tpl') + upper(Data.password) }}"}
    - /srv/b: {content: "{{ template('t.tpl') + template('h.tpl') }}"}
    - /srv/public: {content: "# Managed by us\n"}
    - /srv/lines: {mode: "0644", content: "{{ let x = fromBase64(Data.coded); upper(x) }}"}
END
add_secrets '{password: horse-battery, coded: Y2FuYXJ5LW9uZQpjYW5hcnktdHdv}'
applies --diff m.yaml; has_modes '600 600 644' /srv/{a,b,public}
grep -qF 'Managed by us' out.txt || fail "the diff hides the header"
if grep -qiE 'horse-battery|canary' out.txt; then fail "the diff shows the secret"; fi
