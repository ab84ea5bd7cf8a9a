# Replaces strings in TOML by an array and by a value with its own quotes, as the manual writes them.
# Right: both stay as typed.
. "$LIB/toml.sh"
printf 'a = "x"\nb = "x"\n' >/srv/app.toml
manifest <<'END'
- file: [/srv/app.toml: {into: ini, values: {a: '["x", "y"]', b: '"10010"'}}]
END
applies; stable
has_toml /srv/app.toml "{'a': ['x', 'y'], 'b': '10010'}"
