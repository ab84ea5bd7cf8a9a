# The `file` with the mode of a key comes before its command, also in another manifest.
# Right: the command fails in each run, and makes the key once the user has followed the message.
manifest role.yaml <<<'- exec: [cp /etc/passwd /srv/key: {creates: /srv/key}]'
file() { echo "- file: [/srv/key: {ensure: present, mode: \"$1\"}]"; }
command='- exec: [cp /etc/passwd /srv/key: {creates: /srv/key}]'
{ file 0644; echo "$command"; } | manifest; refuses 4 'never runs'; refuses 4 'never runs'
{ file 0600; echo '- apply: [role.yaml: {}]'; } | manifest; refuses 4 'never runs'
rm /srv/key; { echo "$command"; file 0600; } | manifest
applies; cmp -s /etc/passwd /srv/key || fail "the key is empty"
# With a key in place, the order does no harm.
{ file 0600; echo "$command"; } | manifest; stable
