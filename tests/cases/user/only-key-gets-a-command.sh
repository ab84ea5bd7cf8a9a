# Root's only key gets a command that starts its shell. Then a backup key replaces it, while a later role adds an administrator.
# Right: both runs succeed, and somebody logs in.
. "$LIB/admins.sh"
server_without_logins; old=$(public_key old)
keys() { echo "- user: [root: {only_keys: true, authorized_keys: ['$1']}]"; }
keys "$old" | manifest; applies
keys "command=\"sh -c true\" $old" | manifest; applies; lets_in root old
keys "$old" | manifest; applies
keys "command=\"false\" $(public_key backup)" | manifest; refuses 4 'last way in'; lets_in root old
manifest admins.yaml <<<"- user: [$(admin ann)]"; echo '    - apply: [admins.yaml: {}]' >>m.yaml
applies; lets_in ann
