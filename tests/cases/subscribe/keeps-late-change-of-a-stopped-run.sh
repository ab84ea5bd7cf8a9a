# A file comes after its subscriber, and then `fail_on_error` stops the run.
# Right: the refresh waits for the next run.
mkdir /srv/conf
manifest <<'END'
- file: [/srv/conf/a: {content: a}]
- exec: [load: {provider: shell, command: cat /srv/conf/* >/srv/out, refreshonly: true, subscribe: ["file#/srv/conf/*"]}]
- file: [/srv/conf/b: {content: b}]
- exec: [test -e /srv/ready: {}]
END
echo '  fail_on_error: true' >>m.yaml
ends 4 ccm apply m.yaml; has_text /srv/out a
touch /srv/ready; applies; has_text /srv/out ab
