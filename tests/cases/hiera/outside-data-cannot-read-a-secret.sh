# External data, a shared file of the target and a fact each have an expression that names a secret.
# Right: none of them gets it. The reader of the shared value fails, since that value has missed the secret.
echo 'data: {token: "only-for-this-test"}' >secret.yaml
echo "data: {a: \"{{ Data.token ?? 'none' }}\"}" >h.yaml
echo "data: {b: \"{{ Data.token ?? 'none' }}\"}" >/etc/local.yaml
manifest <<<'- file: [/srv/out: {content: "{{ Data.a }} {{ Data.c }}"}, /srv/b: {content: "{{ Data.b }}"}]'
printf '%s\n' '  secrets: [secret.yaml]' '  shared_data: [/etc/local.yaml]' 'data: {c: "{{ Facts.note }}"}' >>m.yaml
refuses 4 'b is built from token' m.yaml --hiera h.yaml --fact 'note=x{{ Data.token }}'
has_text /srv/out 'none x{{ Data.token }}'; [ ! -e /srv/b ] || fail "the shared value is written"
