# The role ssh is applied to a server that accepts passwords: without a key, with one that is cut off, and with a good one.
# Right: passwords work until a good key replaces them, and sshd is reloaded only for a change.
# Tier: system
need sshd ssh ssh-keygen useradd chpasswd
. "$LIB/timer.sh"
. "$LIB/example-roles.sh"
ssh-keygen -A >/dev/null; ssh-keygen -q -t ed25519 -N '' -f key
for name in ops guest; do useradd -m $name; echo "$name:tulip" | chpasswd; done
printf 'ListenAddress 127.0.0.1\nPasswordAuthentication yes\n' >/etc/ssh/sshd_config.d/50-cloud-init.conf
printf '#!/bin/sh\necho tulip\n' >ask; chmod +x ask
login() { ssh -F /dev/null -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "${@:2}" "$1@127.0.0.1" true 2>ssh.txt; }
by_password() { SSH_ASKPASS=$PWD/ask SSH_ASKPASS_REQUIRE=force login "$1" -o PubkeyAuthentication=no -o NumberOfPasswordPrompts=1; }
by_key() { login "$1" -i key -o BatchMode=yes; }
is_denied() { ! "$@" && grep -q 'Permission denied' ssh.txt; }
has() { sshd -T | grep -qix "$1" || fail "sshd -T has no '$1'"; }

site ssh "{ssh_admin: ops, ssh_key: '$(cat key.pub)'}"; foresees_without openssh-server

site ssh '{ssh_root_login: false}'; applies; stable
within 5 by_password ops || fail "locked out by default: $(cat ssh.txt)"
has 'x11forwarding no'; has 'allowtcpforwarding no'
sshd -T | grep -i '^macs' | grep -qE 'sha1|umac-64' && fail "weak MACs stay"

site ssh "{ssh_admin: ops, ssh_key: '$(cut -c1-60 key.pub)'}"; refuses 1 'is cut off'
has 'passwordauthentication yes'
site ssh '{ssh_key: id_ed25519.pub}'; refuses 4 'm.yaml:3'

sed -i '/^Include/d' /etc/ssh/sshd_config
site ssh "{ssh_admin: ops, ssh_key: '$(cat key.pub)', ssh_root_login: false, ssh_users: [backup]}"; applies
within 5 by_key ops || fail "no login with the key: $(cat ssh.txt)"
is_denied by_password ops || fail "the password still works"
has 'permitrootlogin no'; has 'allowusers ops'; has 'allowusers backup'
stable

ssh-keygen -q -t ed25519 -N '' -f new
site ssh "{ssh_admin: ops, ssh_key: '$(cat new.pub)'}"; applies
within 5 by_key ops || fail "the old key is removed without ssh_only_keys"
site ssh "{ssh_admin: ops, ssh_key: '$(cat new.pub)', ssh_only_keys: true}"; applies; stable
is_denied by_key ops && login ops -i new -o BatchMode=yes || fail "the wrong key logs in: $(cat ssh.txt)"

site ssh "{ssh_key: '$(cat key.pub)', ssh_root_login: false}"; applies
within 5 by_key root || fail "the only account with the key is locked out: $(cat ssh.txt)"

hold_timers
site ssh "{ssh_key: '$(cat key.pub)', ssh_forwarding: true}"; applies --confirm-within 2s m.yaml
has 'allowtcpforwarding yes'
release_timers
within 20 sh -c 'sshd -T | grep -qix "allowtcpforwarding no"' || fail "the trial is not undone"
