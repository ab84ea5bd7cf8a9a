# Sets numbers in TOML: from text over a number, and as a number over a string. Also sets a path in an ordinary .conf.
# Right: none gets quotes.
. "$LIB/toml.sh"
printf 'a = 1\nb = "636"\n' >/srv/app.toml; printf '[main]\n' >/etc/app.conf
manifest <<'END'
- file:
    - /srv/app.toml: {into: ini, values: {a: "2", b: 636}}
    - /etc/app.conf: {into: ini, values: {main: {root: /data}}}
END
applies; stable
has_toml /srv/app.toml "{'a': 2, 'b': 636}"
grep -qE '^root ?= ?/data$' /etc/app.conf || fail "$(cat /etc/app.conf)"
