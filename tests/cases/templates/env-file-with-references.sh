# Values of .env are built from earlier ones, as Compose and the shell allow. ccm expands nothing.
# Right: a resource that reads such a value fails and names it, unless that is allowed. Other dollars arrive as typed, without a warning.
. "$LIB/slips.sh"
cat >.env <<'END'
export NAME=a
EMPTY=
URL="https://${NAME}"
BARE=$NAME/x
DEFAULT=${EMPTY:-b}
HASH=$6$salt$abc
FORM='${NAME}'
ESCAPED="\${NAME}"
NOTE=n # ${NAME}
AGAIN=${NAME}
AGAIN=b
END
prints() { manifest <<<"- file: [/srv/out: {ensure: present, content: \"{{ $1 }}\"}]"; echo '  strict: true' >>m.yaml; }

prints Environ.URL; refuses 4 'URL refers'; lacks BARE
[ ! -e /srv/out ] || fail "the reference is written"
echo '  allow_warnings: [env-reference]' >>m.yaml; applies; lacks level=WARN; has_text /srv/out 'https://${NAME}'
prints "lookup('env.BARE')"; refuses 4 'BARE refers'
prints Data.x; echo 'data: {x: "{{ Environ.DEFAULT }}"}' >>m.yaml; refuses 4 'DEFAULT refers'
echo '[[ Environ.URL ]]' >url.jet; prints "jet('url.jet')"
manifest top.yaml <<<'- apply: [m.yaml: {}]'; refuses 4 'URL refers' --noop top.yaml

prints "Environ.HASH + Environ.FORM + Environ.ESCAPED + Environ.NOTE + lookup('env.AGAIN')"
applies; lacks level=WARN; has_text /srv/out '$6$salt$abc${NAME}${NAME}nb'
