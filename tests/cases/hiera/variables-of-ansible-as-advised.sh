# The user moves `host_vars` and a role's `vars` as coming-from.md says. One machine sets a role's switch, and a variable decodes a secret.
# Right: the other machine keeps the role's default, and the diff hides the secret.
grep -qF 'List the manifest itself last' /checkout/docs/coming-from.md || fail "the manual gives other advice"
echo 'data: {zone: example.org}' >all.yaml
(umask 077; echo "data: {encoded: $(printf only-for-this-test | base64)}" >secret.yaml)
mkdir role; manifest role/manifest.yaml <<'END'
- file: [/srv/out: {mode: "0644", content: "{{ Data.keys_only }} {{ Data.word }}"}]
END
echo 'data: {keys_only: true, word: "{{ fromBase64(Data.encoded) }}"}' >>role/manifest.yaml
for name in nas gate; do
    manifest $name.yaml <<<'- apply: [role: {}]'
    printf '  strict: true\n  shared_data: [all.yaml, %s.yaml]\n  secrets: [secret.yaml]\n' $name >>$name.yaml
done
echo 'data: {keys_only: false}' >>nas.yaml
echo 'data: {}' >>gate.yaml
applies nas.yaml; has_text /srv/out 'false only-for-this-test'
applies gate.yaml --diff; has_text /srv/out 'true only-for-this-test'
exits 1 grep only-for-this-test out.txt || fail "the diff shows the secret"
