# The user turns off passwords for ssh, and gives ann a key. The real sshd ignores each of three manifests.
# Right: the run exits 4 as long as a login shows that the change has no effect, and 0 once it has. A trial is kept.
# Tier: slow
. "$LIB/local-sshd.sh"
. "$LIB/slips.sh"
server no; useradd -m ann; echo ann:correct-horse | chpasswd; new_key ann
printf '#!/bin/sh\necho correct-horse\n' | install /dev/stdin askpass
main=/etc/ssh/sshd_config cloud=/etc/ssh/sshd_config.d/50-cloud-init.conf
# enters OPTION...: whether an sshd that has just read its files lets ann in.
enters() {
    SSH_ASKPASS=$PWD/askpass SSH_ASKPASS_REQUIRE=force ssh -F /dev/null -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null \
        -o 'ProxyCommand /usr/sbin/sshd -i' "$@" ann@box true 2>login.txt </dev/null
}
by_password() { enters -o PreferredAuthentications=password; }
by_key() { enters -o PreferredAuthentications=publickey -i ann; }
is_denied() { exits 255 "$1" && grep -q 'Permission denied' login.txt || fail "$1 is not denied: $(cat login.txt)"; }

echo 'PasswordAuthentication yes' >$cloud
off="- line: [$main: {line: PasswordAuthentication no}]"
printf '%s\n' "$off" "- exec: [sh -c 'kill -HUP \$(cat /run/sshd.pid)': {refreshonly: true, subscribe: ['line#*']}]" | manifest
ends 4 ccm apply --host box --confirm-within 10m m.yaml; has 50-cloud-init.conf; has 'is kept'
grep -qx 'PasswordAuthentication no' $main || fail "the trial is undone"
refuses 4 50-cloud-init.conf; by_password || fail "the run fails, but sshd refuses passwords: $(cat login.txt)"
printf '%s\n' "$off" "- file: [$cloud: {ensure: absent}]" | manifest; applies; is_denied by_password

sed -i /^PasswordAuthentication/d $main
drop_in() { manifest <<<"- file: [$main.d/$1: {content: PasswordAuthentication no}]"; }
drop_in 10-site; refuses 4 '[unread-drop-in]'; by_password || fail "sshd reads a drop-in without .conf"
drop_in 10-site.conf; applies; is_denied by_password

echo 'AuthorizedKeysFile /etc/ssh/keys/%u' >$cloud
manifest <<<"- user: [ann: {authorized_keys: ['$(cat ann.pub)']}]"; refuses 4 '[unread-keys]'; is_denied by_key
echo 'AuthorizedKeysFile /etc/ssh/keys/%u %h/.ssh/authorized_keys' >$cloud; stable; by_key || fail "the key is refused: $(cat login.txt)"
