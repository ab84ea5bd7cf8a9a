# The caller sets a key that only its role reads. choria-io/ccm passes such a key on, but ccm does not.
# Right: the run stops, and does not write the role's default. Once the key is passed, the role uses it.
. "$LIB/first-change.sh"
manifest role.yaml <<<'- file: [/srv/login: {content: "{{ Data.password }}", mode: "0600"}]'; echo 'data: {password: changeme}' >>role.yaml
site 'data: {password: only-for-this-test}' <<<'- apply: [role.yaml: {}]'
stops password; [ ! -e /srv/login ] || fail "the default was written"
site 'data: {password: only-for-this-test}' <<<'- apply: [role.yaml: {data: {password: "{{ Data.password }}"}}]'
applies; has_text /srv/login only-for-this-test
