# A level reads Facts.hostname, which no file of facts gives.
# Right: the level is skipped, with a warning.
hostname web1; manifest <<<'- file: [/srv/out: {content: "{{ Data.port }}"}]'
printf '%s\n' 'data: {port: 1}' 'hierarchy: {order: ["host:{{ Facts.hostname }}"]}' 'overrides: {"host:web1": {port: 2}}' >>m.yaml
applies; has_text /srv/out 1; grep -q level-fact out.txt || fail "no warning"
