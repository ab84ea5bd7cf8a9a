# The cookbook's recipes for accounts meet an old account of that name, with a password, a group and a key.
# Right: the account gets what the recipe names, loses its old key, and keeps the rest.
# Tier: slow
. "$LIB/recipes.sh"
need sudo visudo sshd ssh
used_machine
hash='$6$salt$new'
has_hash() { [ "$(getent shadow "$1" | cut -d: -f2)" = "$2" ]; }

recipe cookbook 'An administrator with a key and sudo'
follow
holds setpriv --reuid ann --regid ann --init-groups sudo -n true
holds test "$(ssh-keygen -lf ~ann/.ssh/authorized_keys | cut -d' ' -f3 | xargs)" = ann
edited ~ann/.ssh/authorized_keys '-# laptop' "-$(grep ^ssh- $BEFORE/home/ann/.ssh/authorized_keys)" "+$(grep -o 'ssh-ed25519 .*' m.yaml)"
old=$(grep ^ann: $BEFORE/etc/passwd); edited /etc/passwd "-$old" "+${old%:*}:/bin/bash"
changed_only 'added /etc/sudoers.d/ann'

# A new administrator logs in, becomes root, and later leaves.
recipe cookbook 'An administrator with a key and sudo'
for key in host bea; do quietly ssh-keygen -t ed25519 -N '' -f $key; done
sed -i "/ssh-ed25519/d; s|authorized_keys:|$(quoted authorized_keys:)|; s/ann/bea/g" m.yaml
as_bea() { ssh -F /dev/null -i bea -o BatchMode=yes -o UserKnownHostsFile=/dev/null -o StrictHostKeyChecking=no bea@127.0.0.1 "$@" 2>ssh.txt; }
follow
mkdir /run/sshd; quietly /usr/sbin/sshd -f /dev/null -h "$PWD/host" -o ListenAddress=127.0.0.1; listens 22
holds test "$(as_bea sudo -n id -u)" = 0
sed -i '/bea:$/a\            ensure: absent' m.yaml
follow
holds exits 255 as_bea true; holds grep -q 'Permission denied' ssh.txt
kill "$(cat /run/sshd.pid)"; changed_only 'added /home/bea?(/*)' 'content /etc/*-' 'content /var/log/btmp' "$PENDING"

recipe cookbook "Set a user's password"
manifest <<<"- user: [ann: {password: '$hash'}]"
follow
holds has_hash ann "$hash"
old=$(grep ^ann: $BEFORE/etc/shadow); edited /etc/shadow "-$old" "+$(grep ^ann: /etc/shadow)"
changed_only

# With the condition, only a new account gets the password, and has to change it.
first_password() { manifest <<END; }
- user: [ann: {alias: new, password: '$hash', $(quoted control:)}]
- exec: [$(quoted chage): {refreshonly: true, subscribe: [user#new]}]
END
recipe cookbook "Set a user's password"
first_password
follow
changed_only

recipe cookbook "Set a user's password"
first_password; sed -i s/ann/anna/g m.yaml
follow
holds has_hash anna "$hash"; holds eval 'chage -l anna | grep -q "must be changed"'
for file in /etc/{passwd,shadow,group,gshadow,subuid,subgid}; do edited $file "+$(grep ^anna: $file)"; done
changed_only 'added /home/anna?(/*)' 'content /etc/shadow-' "$PENDING"
