# A role builds defaults from its parameters, in any order.
# Right: they follow each call's values, a given value wins, and a rule sees the result.
. "$LIB/strict.sh"
mkdir app; cat >app/manifest.yaml <<'EOF'
data:
  config: "{{ Data.home }}/.config"
  home: "/home/{{ Data.login }}"
  login: pi
  # @validate value == true
  is_unprivileged: "{{ Data.login != 'root' }}"
ccm:
  resources:
    - file:
        - /srv/{{ Data.login }}: {content: "{{ Data.config }}"}
EOF
strict <<'EOF'
- apply:
    - app: {}
    - app: {data: {login: web}}
    - app: {data: {login: db, home: /var/db}}
EOF
applies; stable
has_text /srv/pi /home/pi/.config; has_text /srv/web /home/web/.config; has_text /srv/db /var/db/.config
echo 'data: {login: root}' >root.yaml
refuses 1 is_unprivileged m.yaml --hiera root.yaml

# A default is built from a required key that the caller has left out.
manifest role.yaml <<<'- file: [/srv/out: {content: "{{ Data.loud }}"}]'
printf '%s\n' data: '  # @require' '  name: null' '  loud: "{{ upper(Data.name) }}"' >>role.yaml
strict <<<'- apply: [role.yaml: {}]'
refuses 1 'set it in the `data` of `apply`'
sed -i /@require/d role.yaml; refuses 1 'Data.name has no value'

# The caller only builds a value from the key, and does not pass it.
strict 'data: {login: ann, greeting: "Hello {{ Data.login }}"}' <<<'- apply: [app: {}]'
applies; grep -q 'login does not reach the role' out.txt || fail "no warning for the caller's key"
