# A command with `creates` needs a token, which is given only for the first run.
# Right: later runs need no token, also with `strict`. A command that may run still needs it, and so does `creates` itself.
. "$LIB/slips.sh"
echo 'echo {{ Data.token }} >/srv/joined' >join.templ; echo 'data: {token: abc}' >first.yaml
site() { manifest <<END; }
- file: [/srv/first: {ensure: ${2:-present}}]
- exec: [join: {command: "{{ template('join.templ') }}", provider: shell, $1}]
END
site 'creates: /srv/joined'
refuses 4 Data.token; [ ! -e /srv/joined ] || fail "the command has run"
applies m.yaml --hiera first.yaml
stable; lacks token
# The check is for any machine.
ends 1 ccm check m.yaml; has Data.token
site 'creates: /srv/joined, environment: ["PIN={{ Environ.PIN }}"]'; echo '  strict: true' >>m.yaml; stable

# A refresh runs the command in spite of `creates`.
rm /srv/first; site 'creates: /srv/joined, subscribe: [file#/srv/first]'; refuses 4 Data.token
# The run itself removes the path.
site 'creates: /srv/first' absent; echo '  strict: true' >>m.yaml; refuses 4 Data.token
# The path exists only because a value is missing.
site 'creates: "/srv/{{ Environ.NAME }}", environment: ["NAME={{ Environ.NAME }}"]'; refuses 4 NAME
echo '  strict: true' >>m.yaml; refuses 1 NAME
has_text /srv/joined abc
