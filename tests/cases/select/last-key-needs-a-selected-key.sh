# Root, who logs in with --host, has `only_keys` and no key. Another resource would give an administrator one, but does not run.
# Right: root's resource fails and the login still works. With that resource selected too, root's key goes.
# Tier: slow
. "$LIB/ssh.sh"
target box 2201; installed
key=$(cat ~/.ssh/id_ed25519.pub)
site() { printf -- '- %s\n' "$@" | manifest; echo 'data: {keys: []}' >>m.yaml; }
is_refused() {
    refuses 4 'refusing to lock' --host box m.yaml "$@"
    ssh -o BatchMode=yes box test 1 || fail "locked out by $* of $(cat m.yaml)"
}
is_accepted() {
    applies --host box m.yaml "$@"
    [ ! -s ~/.ssh/authorized_keys ] && ssh -o BatchMode=yes admin@box test 1 || fail "the key has not moved with $*"
    echo "$key" >~/.ssh/authorized_keys
}
root='user: [root: {only_keys: true}]'
admin="user: [admin: {authorized_keys: ['$key']}]"
staff='group: [staff: {}]'
manifest admin.yaml <<<"- $admin"

site "$root" "$admin"; is_refused --select 'user#root'
site "$root" 'apply: [admin.yaml: {}]'; is_refused --select 'user#root'
site "$root" "$staff" 'apply: [admin.yaml: {require: ["group#staff"]}]'; is_refused --select 'user#*'
site "$root" "$staff" "${admin/\{/\{require: [\'group#staff\'], }"; is_refused --select 'user#*'

# Whole runs: a role that changes nothing, and a file that `control` skips.
site "$root" 'apply: [admin.yaml: {noop: true}]'; is_refused
echo off >/etc/switch
site "$root" "file: [/etc/authorized_keys: {ensure: present, content: '$key', replace: false, control: {if: \"file('/etc/switch') == 'on'\"}}]"
is_refused

site "$root" "$staff" "${admin/\{/\{require: [\'group#staff\'], }" 'group: [other: {}]'; is_accepted --select 'user#*' --select 'group#staff'
site "$root" 'apply: [admin.yaml: {}]' "$staff"; is_accepted --select 'user#root' --select admin.yaml

# The administrator comes first, and has a key that the manifest replaces.
site "${admin/$key/$key new}" 'user: [root: {only_keys: true, authorized_keys: "{{ Data.keys }}"}]' "$staff"
is_refused --select 'user#root'; is_accepted --select 'user#*'
