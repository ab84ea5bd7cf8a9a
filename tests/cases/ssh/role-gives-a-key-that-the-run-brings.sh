# A rename reads a role before its key is there. The run then brings the key, closes root, and applies the role.
# Right: the guard against a lock-out reads the role again, and finds the administrator.
# Tier: slow
. "$LIB/ssh.sh"
target box 2201; installed
echo box >/etc/hostname; printf '127.0.0.1 localhost\n127.0.1.1 box\n' >/etc/hosts; cp ~/.ssh/id_ed25519.pub key
manifest role.yaml <<<"- user: [admin: {authorized_keys: [\"{{ trim(file('/srv/key')) }}\"]}]"
manifest <<'END'
- hostname: [after: {}]
- file: [/srv/key: {ensure: present, source: key}]
- user: [root: {only_keys: true}]
- apply: [role.yaml: {}]
END
applies --host box m.yaml; grep -q ssh- /home/admin/.ssh/authorized_keys || fail "the administrator has no key"
