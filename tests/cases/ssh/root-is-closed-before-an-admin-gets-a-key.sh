# The first run over --host takes root's keys away, and then gives an administrator a key.
# Right: the run works, and only the administrator has a key.
. "$LIB/ssh.sh"
target box 2201; installed
echo "- user: [{root: {only_keys: true}}, {admin: {authorized_keys: ['$(cat ~/.ssh/id_ed25519.pub)']}}]" | manifest
applies --host box m.yaml
! grep -qs ssh- ~/.ssh/authorized_keys && grep -q ssh- /home/admin/.ssh/authorized_keys || fail "the wrong account has a key"
