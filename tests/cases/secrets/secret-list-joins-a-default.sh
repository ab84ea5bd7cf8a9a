# A role has a sample token as its default. The secrets have the real one.
# Right: the run stops. The error's name keeps the joined list.
. "$LIB/one-role.sh"
. "$LIB/secret-data.sh"
role '{tokens: [changeme]}' "{{ join(Data.tokens, ' ') }}"
manifest <<<'- apply: [role: {}]'; add_secrets '{tokens: [real-token-1]}'
refuses 1 'lists: replace` and `data: {tokens: '; [ ! -e /srv/out ] || fail "the file is written"
exits 1 grep -q real-token out.txt || fail "the error shows the secret"
echo '  allow_warnings: [joined-list]' >>m.yaml
applies; has_text /srv/out 'changeme real-token-1'
