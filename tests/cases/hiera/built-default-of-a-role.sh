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
