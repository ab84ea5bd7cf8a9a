# An editor has saved `.env` as Latin-1, and a password has an umlaut. ccm refuses every other file of that kind.
# Right: each reader fails and names `.env`. No other password is written. A value that has U+FFFD in UTF-8 is right.
printf 'PASSWORD=gr\xfcn-1234\nMARK=\xef\xbf\xbd\n' >.env
manifest <<'END'
- file:
    - /srv/direct: {mode: "0600", content: "{{ Environ.PASSWORD }}"}
    - /srv/built: {mode: "0600", content: "{{ Data.line }}"}
    - /srv/all: {mode: "0600", content: "{{ toJSON(Environ) }}"}
    - /srv/mark: {content: "{{ Environ.MARK }}"}
END
printf '%s\n' 'data: {line: "password={{ Environ.PASSWORD }}"}' >>m.yaml
ends 4 ccm apply m.yaml; says '\.env: the value of PASSWORD is not UTF-8'
for name in direct built all; do [ ! -e /srv/$name ] || fail "a wrong password is in $name"; done
has_text /srv/mark "$(printf '\xef\xbf\xbd')"
