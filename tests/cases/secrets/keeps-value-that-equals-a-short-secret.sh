# A public number equals a short secret, and `data` builds a text of each.
# Right: the diff shows the public text, and hides the other.
. "$LIB/secret-data.sh"
with_secrets '{pin: 123}' <<<'- file: [/srv/a: {content: "{{ Data.public }}"}, /srv/b: {content: "{{ Data.hidden }}"}]'
echo 'data: {workers: 123, public: "workers={{ Data.workers }}", hidden: "pin={{ Data.pin }}"}' >>m.yaml
applies --diff m.yaml
grep -q workers=123 out.txt || fail "the public text is hidden"
exits 1 grep -q pin=123 out.txt || fail "the secret is shown"
