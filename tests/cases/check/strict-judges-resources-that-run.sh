# A token is missing for a command that does run, and a wildcard is misspelt.
# Right: the command never runs without the token. What is known before the run stops it before any change.
strict() { echo '  strict: true' >>m.yaml; }
guarded() { manifest <<END; strict; }
- file: [/srv/first: {ensure: present}]
- exec: [join: {command: "touch /srv/joined {{ Environ.TOKEN }}", $1}]
END
guarded 'creates: /srv/joined'; refuses 1 TOKEN
[ ! -e /srv/first ] || fail "the run has begun"
guarded "control: {unless: \"fileExists('/srv/joined')\"}"; refuses 4 TOKEN
guarded "control: {if: \"fileExists('/srv/first')\"}"; refuses 4 TOKEN
# A refresh runs a command in spite of `creates`.
echo 'touch /srv/joined "/srv/{{ Data.token }}"' >join.templ
manifest <<END
- file: [/srv/second: {ensure: present}]
- exec: [join: {command: "{{ template('join.templ') }}", creates: /etc, subscribe: [file#/srv/second]}]
END
refuses 4 Data.token
[ ! -e /srv/joined ] || fail "the command has run"
manifest wiki.yaml <<<'- file: [/srv/sites/wiki: {ensure: present, parents: true}]'
manifest <<<'- apply: [wiki.yaml: {control: {if: "true"}}]
- exec: [sync: {refreshonly: true, subscribe: ["file#/srv/stes/*"]}]'
strict; refuses 1 stes
