# Local runs would close the login of root, who has the only key: by no keys, a new home, a missing shell and a lock without PAM.
# Right: each fails and the login works, also beside accounts that sshd does not let in. With another way in, the change is made.
. "$LIB/local-sshd.sh"
need openssl; server no
key=$(cat ~/.ssh/id_ed25519.pub) hash=$(openssl passwd -6 example) main=/etc/ssh/sshd_config
site() { printf -- '- %s\n' "$@" | manifest; echo 'data: {keys: []}' >>m.yaml; }
is_refused() { site "$@"; refuses 4 'last way in'; logs_in || fail "locked out by $*"; }
no_keys='user: [root: {only_keys: true, authorized_keys: "{{ Data.keys }}"}]'
for change in 'only_keys: true' 'home: /srv/root' 'shell: /bin/zhs' 'locked: true' 'password: "!"'; do
    is_refused "user: [root: {$change}]"; refuses 4 'last way in' --noop m.yaml
    refuses 4 'lock --host out' --host box m.yaml
done
is_refused "user: [defaults: {shell: /bin/zhs}, root: {}, ann: {authorized_keys: ['$key']}]"; userdel -r ann 2>/dev/null
is_refused "user: [defaults: {locked: true}, root: {}, ann: {authorized_keys: ['$key']}]"
is_refused 'user: [ann: {locked: false, shell: /usr/sbin/nologin}]' "$no_keys"
is_refused "user: [ann: {shell: /bin/sh, authorized_keys: ['command=\"echo no\" $key']}]" "$no_keys"

# The same data empties two accounts. The second one keeps its key.
site "user: [ann: {authorized_keys: ['$key']}]"; applies
site "${no_keys/root/ann}" "$no_keys"; refuses 4 'last way in' --noop m.yaml; is_refused "${no_keys/root/ann}" "$no_keys"

usermod -p "$hash" ann; cp $main plain
for setting in 'PasswordAuthentication no' 'AllowUsers root' 'DenyGroups a*' 'AuthenticationMethods publickey'; do
    { cat plain; echo "$setting"; } >$main; is_refused "$no_keys"
done
userdel -r ann 2>/dev/null; usermod -p "$hash" root; cp plain $main; is_refused "$no_keys"

is_made() { site "$@"; applies --noop m.yaml; applies; [ ! -s ~/.ssh/authorized_keys ] || fail "root has its key"; echo "$key" >~/.ssh/authorized_keys; }
for setting in 'PermitRootLogin yes' 'TrustedUserCAKeys /etc/ssh/ca.pub' $'Match User root\nAuthorizedKeysCommand /bin/true'; do
    { cat plain; echo "$setting"; } >$main; is_made "$no_keys"
done
cp plain $main
is_made 'user: [root: {only_keys: true, authorized_keys: []}]'
is_made "$no_keys" "user: [ann: {password: '$hash'}]"; userdel -r ann 2>/dev/null
manifest role.yaml <<<"- user: [ann: {authorized_keys: ['$key']}]"
is_made "$no_keys" 'apply: [role.yaml: {}]'; ssh ann@box true || fail "ann cannot log in"; userdel -r ann 2>/dev/null
site 'user: [root: {password: "*"}]'; applies; logs_in || fail "the key is refused"
site 'user: [root: {shell: /bin/zsh}]' 'package: [zsh]'; ccm apply --noop m.yaml >out.txt 2>&1
grep -q 'Would have changed the user' out.txt || fail "the package of the shell does not count"
rm /usr/sbin/sshd; is_made "$no_keys"
