# A file joins a template with a secret to a public header and a public list.
# Right: a diff shows these in other files, and hides the secret in each of its forms.
. "$LIB/secret-data.sh"
echo '# Managed by us' >h.tpl; printf 'alpha-host\nbeta-host\n' >list.txt
printf 'user=app\npassword={{ Data.password }}\n' >t.tpl
manifest <<'END'
- file:
    - /srv/a: {content: "{{ template('h.tpl') + template('t.tpl') + upper(Data.password) }}"}
    - /srv/b: {content: "{{ template('t.tpl') + file('list.txt') + template('h.tpl') }}"}
    - /srv/public: {content: "# Managed by us\nalpha-host\n"}
END
add_secrets '{password: horse-battery}'
applies --diff m.yaml; has_modes '600 600 644' /srv/{a,b,public}
for text in 'Managed by us' alpha-host; do grep -qF "$text" out.txt || fail "the diff hides $text"; done
if grep -qi horse-battery out.txt; then fail "the diff shows the secret"; fi
