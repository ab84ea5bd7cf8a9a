# To `into: ini`, a list is a repeated key. TOML forbids that, as it does a key without a value, and some names.
# Right: the resource fails and names TOML, and the file stays. An array as text works.
. "$LIB/slips.sh"
sets() { manifest <<<"- file: [/srv/app.toml: {ensure: present, into: ini, values: {$1}}]"; }
printf '%s\n' "names = ['old']" 'port = 1' | tee before >/srv/app.toml
for values in 'names: [one, two]' 'names: [1]' 'new: [one]' 'table: {new: [1, 2]}' 'table: {flag: {}}' 'a b: 1' 'a/b: {c: 1}'; do
    sets "$values"; refuses 4 TOML; cmp -s before /srv/app.toml || fail "$values has changed the file"
done
sets "names: \"['a', 'b']\", port: [2]"; silent; has_text /srv/app.toml $'names = [\'a\', \'b\']\nport = 2'
sets 'port: 0644'; warns 'written as a string'
sets 'new: [1]'; warns 'not a TOML array'
