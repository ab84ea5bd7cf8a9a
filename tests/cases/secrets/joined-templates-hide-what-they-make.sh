# A variable holds several lines that are made of a secret, and the result is joined to a public template.
# Right: a diff hides the secret in each of its forms.
. "$LIB/secret-data.sh"
echo '# Managed by us' >h.tpl
printf '[[ x := fromBase64(Data.coded) ]]user=app\n[[ upper(x) ]]\n' >a.jet
manifest <<'END'
- file:
    - /srv/a: {mode: "0644", content: "{{ jet('a.jet') + template('h.tpl') }}"}
    - /srv/b: {mode: "0644", content: "{{ let x = fromBase64(Data.coded); upper(x) }}"}
END
add_secrets '{coded: Y2FuYXJ5LW9uZQpjYW5hcnktdHdv}'
applies --diff m.yaml; quietly grep -q CANARY-TWO /srv/a; quietly grep -q REDACTED out.txt
if grep -qi canary out.txt; then fail "the diff shows the secret"; fi
