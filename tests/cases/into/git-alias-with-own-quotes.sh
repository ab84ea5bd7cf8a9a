# Sets a git alias with double quotes and a backslash, as docs/reference/editing.md advises.
# Right: git reads both.
need git
manifest <<'END'
- file: [/srv/.gitconfig: {ensure: present, into: ini, values: {alias: {find: 'grep \"a\\*\"'}}}]
END
applies; stable
[ "$(git config -f /srv/.gitconfig alias.find)" = 'grep "a\*"' ] || fail "wrong alias: $(cat /srv/.gitconfig)"
