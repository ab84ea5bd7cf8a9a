# To `into: ini`, a list is a repeated key. TOML forbids that, as it does a key without a value, and some names.
# Right: the resource fails and names TOML, and the file stays. An array as text works.
. "$LIB/slips.sh"
need python3
sets() { manifest <<<"- file: [/srv/app.toml: {ensure: present, into: ini, values: {$1}}]"; }
printf '%s\n' "names = ['old']" 'port = 1' | tee before >/srv/app.toml
for values in 'names: [one, two]' 'names: [1]' 'new: [one]' 'table: {new: [1, 2]}' 'table: {flag: {}}' 'a b: 1' 'a/b: {c: 1}'; do
    sets "$values"; refuses 4 TOML; cmp -s before /srv/app.toml || fail "$values has changed the file"
done
sets "names: \"['a', 'b']\", port: [2]"; silent; has_text /srv/app.toml $'names = [\'a\', \'b\']\nport = 2'
sets 'port: 0644'; warns 'written as a string'
sets 'new: [1]'; warns 'not a TOML array'
sets 'new: []'; refuses 4 'would remove the key'

# Another spelling of a name would define it twice.
printf '%s\n' '"q" = 1' 'auth.token = 1' 'inline = {a = 1}' "[p.'x.y']" 'a = 1' '[[list]]' 'a = 1' '[[list]]' 'a = 1' '[debug]' 'a = 1' | tee before >/srv/app.toml
for values in 'q: 2' 'auth: {token: 2}' 'inline: {a: 2}' "'p.\"x.y\"': {b: 2}" 'list: {a: 2}' 'debug.a: 2'; do
    sets "$values"; refuses 4 'defined twice' --noop m.yaml; refuses 4 'defined twice'; ends 0 cmp before /srv/app.toml
done
for values in 'auth.user: 2' 'p: {b: 2}' 'list.inner: {a: 2}' 'debug.more: {a: 2}' "p.'x.y': {b: 2}"; do
    sets "$values"; silent; ends 0 python3 -c 'import tomllib; tomllib.load(open("/srv/app.toml", "rb"))'
done
printf '%s\n' 'm = [' '  [1]' ']' >/srv/app.toml; sets 'new: 1'; refuses 4 'nested TOML array'
: >/srv/app.toml; sets "pin: '1234#pass'"; silent; has_text /srv/app.toml 'pin="1234#pass"'
