# Over --host, an account that is not the login has `only_keys` without a list, and the login has a literal [].
# Right: both lose all their keys.
. "$LIB/ssh.sh"
target box 2201; installed
echo "- user: [{other: {authorized_keys: ['$(cat ~/.ssh/id_ed25519.pub)']}}]" | manifest; applies
grep -q ssh- /home/other/.ssh/authorized_keys || fail "setup: no key"
echo '- user: [{other: {only_keys: true}}, {root: {only_keys: true, authorized_keys: []}}]' | manifest; applies --host box m.yaml
! grep -qs ssh- /home/other/.ssh/authorized_keys ~/.ssh/authorized_keys || fail "a key is left"
