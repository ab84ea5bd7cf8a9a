# A module has texts with Ansible's `!unsafe`.
# Right: they stay literal in the composed manifest, and no other text becomes literal.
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

# Two modules use one alias, so ccm rewrites their references. These are still evaluated.
echo 'machines: {gate: {modules: [a, b]}}' >mesh.yaml
for name in a b; do
    mkdir modules/$name
    cat >modules/$name/module.yaml <<EOF
resources:
  - file: [/srv/$name: {content: x, alias: config}, /srv/$name-linux: {content: x}]
  - exec: [touch /run/did-$name: {refreshonly: true, subscribe: ["file#config", "file#/srv/$name-{{ Facts.host.info.os }}"]}]
EOF
done
ends 0 ccm mesh apply --node gate
rm /run/did-? /srv/b-linux
ends 0 ccm mesh apply --node gate
has_text <(echo /run/did-?) /run/did-b
