# An empty list of secrets adds nothing to a role's default.
(umask 077; echo 'data: {keys: []}' >s.yaml)
echo 'ccm: {secrets: [s.yaml], resources: [apply: [r.yaml: {}]]}' >m.yaml
cat >r.yaml <<'E'
data: {keys: [a]}
ccm: {resources: [file: [/srv/a: {content: "{{ join(Data.keys) }}"}]]}
E
applies; has_text /srv/a a
