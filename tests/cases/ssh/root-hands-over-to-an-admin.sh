# The first run on a new server logs in as root, gives the key to an administrator, and takes root's keys away.
# Right: only the administrator can log in.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201
manifest <<'END'
- user: {name: "{{ Item.name }}", each: "{{ Data.accounts }}", authorized_keys: "{{ Item.keys }}", only_keys: true}
END
echo "data: {accounts: [{name: ops, keys: ['$(cat ~/.ssh/id_ed25519.pub)']}, {name: root, keys: []}]}" >>m.yaml
ends 0 ccm check m.yaml
applies --host gate m.yaml
ssh -o BatchMode=yes ops@gate test 1 || fail "ops cannot log in"
! grep -qs ssh-ed25519 ~/.ssh/authorized_keys || fail "root still has its key"
