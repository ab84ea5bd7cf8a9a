# An account's keys come from data that defaults to an empty list, and the user forgets --hiera.
# Right: the login of --host keeps its key, unless an earlier resource gives another account one. Elsewhere ccm warns.
# Tier: slow
. "$LIB/repository.sh"
need sudo
target gate 2201; installed
key=$(cat ~/.ssh/id_ed25519.pub)
site() { printf -- '- %s\n' "$@" | manifest; echo 'data: {keys: []}' >>m.yaml; }
root='user: [root: {authorized_keys: "{{ Data.keys }}", only_keys: true}]'
ops="user: [ops: {authorized_keys: ['$key']}]"
is_emptied() { [ ! -s ~/.ssh/authorized_keys ] || fail "root has its key"; echo "$key" >~/.ssh/authorized_keys; }
site "$ops" "$root"; applies --noop --host gate m.yaml; applies --host gate m.yaml; is_emptied
site "line: [/home/ops/.ssh/authorized_keys: {line: '$key'}]" "$root"; applies --host gate m.yaml; is_emptied
site "$root" "$ops"; refuses 4 only_keys --noop --host gate m.yaml; refuses 4 only_keys --host gate m.yaml
applies; says 'removes the last key of root'; is_emptied
manifest role.yaml <<<'- user: {name: "{{ Item.name }}", each: [{name: root, keys: []}], authorized_keys: "{{ Item.keys }}", only_keys: true}'
site 'apply: [role.yaml: {}]' "$ops"; refuses 4 only_keys --host gate m.yaml
site 'user: [root: {authorized_keys: [], only_keys: true}]'; applies --host gate m.yaml; hides 'last key'; is_emptied

ln -s /usr/bin/sudo /opt/box/; echo "127.0.0.1 gate $HOSTNAME" >>/etc/hosts
printf 'Defaults secure_path=/opt/box\nops ALL=(ALL) NOPASSWD: ALL\n' >/etc/sudoers
site "$root" "${root/root/ops}"; refuses 4 'last key of ops' --host ops@gate --sudo m.yaml; is_emptied
ssh -o BatchMode=yes ops@gate test 1 || fail "ops is locked out"
