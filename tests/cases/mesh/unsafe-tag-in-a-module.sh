# A module has texts with Ansible's `!unsafe`.
# Right: they stay literal in the composed manifest.
mkdir -p modules/web
echo 'machines: {gate: {modules: [web]}}' >mesh.yaml
cat >modules/web/module.yaml <<'EOF'
resources:
  - file:
      - /srv/line: {content: !unsafe '{{ 7*7 }}'}
      - /srv/plain: {content: !unsafe '{{ 7*7 }}', template: false}
      - /srv/evaluated: {content: '{{ 7*7 }}'}
      - /srv/block:
          content: !unsafe |-
            a
            {{ .Name }}
EOF
ends 0 ccm mesh compose gate -o gate.yaml
applies gate.yaml
has_text /srv/line '{{ 7*7 }}'; has_text /srv/plain '{{ 7*7 }}'; has_text /srv/evaluated 49
has_text /srv/block $'a\n{{ .Name }}'
