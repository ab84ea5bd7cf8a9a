# The first file gives a secret `@require` and no default. A group's file builds a value from it.
# Right: it finds the secret, as it does without the declaration, and stays hidden.
. "$LIB/strict.sh"
printf 'data:\n  # @require\n  db_word:\n' >all.yaml
echo 'data: {db_login: "app {{ upper(Data.db_word) }}"}' >servers.yaml
(umask 077; echo 'data: {db_word: only-for-this-test}' >secret.yaml)
strict $'  shared_data: [all.yaml, servers.yaml]\n  secrets: [secret.yaml]' <<<'- file: [/srv/out: {mode: "0644", content: "{{ Data.db_login }}"}]'
applies m.yaml --diff; has_text /srv/out 'app ONLY-FOR-THIS-TEST'
exits 1 grep -i only-for-this-test out.txt || fail "the diff shows the secret"
