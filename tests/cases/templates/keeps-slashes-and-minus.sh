# Expressions have `//` in a string, a comment in words, and a negation.
# Right: all are evaluated.
manifest <<'END'
- file: [/srv/out: {content: "{{ 'http://' + Data.host }} {{ -Data.n }} {{ Data.n // in megabytes }}"}]
END
echo 'data: {host: a, n: 2}' >>m.yaml
applies; has_text /srv/out 'http://a -2 2'
