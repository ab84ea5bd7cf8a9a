# `only_keys` is in the defaults of the users, and root, who logs in with --host, has no `authorized_keys`.
# Right: the resource fails and the login still works, unless another resource of the run gives somebody a key.
# Tier: slow
. "$LIB/ssh.sh"
target box 2201; installed
key=$(cat ~/.ssh/id_ed25519.pub)
site() { printf -- '- %s\n' "$@" | manifest; echo "data: {key: '$key', keys: []}" >>m.yaml; }
root='user: [defaults: {only_keys: true}, root: {shell: /bin/sh}]'
admin="user: [admin: {authorized_keys: ['$key']}]"
is_refused() {
    site "$@"; refuses 4 'is missing' --noop --host box m.yaml; refuses 4 'refusing to lock' --host box m.yaml
    ssh -o BatchMode=yes box test 1 || fail "locked out by $*"
}
is_accepted() {
    site "$@"; applies --noop --host box m.yaml; applies --host box m.yaml
    [ ! -s ~/.ssh/authorized_keys ] || fail "root has its key after $*"
    ssh -o BatchMode=yes admin@box test 1 || fail "admin cannot log in after $*"
    echo "$key" >~/.ssh/authorized_keys; rm ~admin/.ssh/authorized_keys
}
manifest root.yaml <<<"- $root"; manifest admin.yaml <<<"- $admin"

is_refused "$root"
is_refused 'user: [root: {only_keys: true, authorized_keys: }]'
is_refused "$root" 'user: [admin: {authorized_keys: "{{ Data.keys }}", only_keys: true}]'
is_refused "$root" "${admin/\{/\{control: \{if: \'false\'\}, }"
is_refused "$root" "apply: [admin.yaml: {control: {if: 'false'}}]"
is_refused "$root" 'file: [/root/.ssh/authorized_keys: {ensure: present, mode: "0600"}]'

is_accepted "$root" 'apply: [admin.yaml: {}]'
is_accepted 'apply: [root.yaml: {}]' "$admin"
is_accepted 'apply: [admin.yaml: {}, root.yaml: {}]'
is_accepted "$root" 'file: [/home/admin/.ssh/authorized_keys: {ensure: present, owner: admin, content: "{{ Data.key }}\n"}]'

# A rendered manifest keeps the difference between an empty and a missing list.
site 'user: [root: {only_keys: true, authorized_keys: []}]'; ends 0 ccm apply --render m.yaml; mv out.txt m.yaml
applies --host box m.yaml; [ ! -s ~/.ssh/authorized_keys ] || fail "root has its key"
echo "$key" >~/.ssh/authorized_keys

site "$admin" "$root"; applies; says 'removes the last key of root'
stable; exits 1 grep WARN out.txt || fail "the second run warns"
