# Administrators, whose logins the real sshd and sudo judge.
. "$LIB/local-sshd.sh"
. "$LIB/ssh.sh"

# no_logins: nobody has a key or a password, and `ssh box` tries the port 2222 of this copy.
no_logins() {
    find /home -mindepth 1 -delete; rm -rf ~/.ssh ~/.bashrc; mkdir -m 700 ~/.ssh; chmod 700 ~
    sed -i -E 's/^([^:]*):[^:]*/\1:*/' /etc/shadow
    printf '%s\n' 'Host box' 'HostName 127.0.0.1' 'Port 2222' 'BatchMode yes' 'StrictHostKeyChecking no' 'LogLevel ERROR' >~/.ssh/config
}
# server_without_logins: `ssh box` reaches this copy, where nobody has a key or a password. The group sudo needs no password.
server_without_logins() {
    need sudo runuser; sshd_files; no_penalties >>/etc/ssh/sshd_config; no_logins
    printf '%s\n' 'Defaults !fqdn' '%sudo ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/group
    /usr/sbin/sshd; listens 2222
}
# public_key FILE: makes a key, and prints its public half.
public_key() { new_key "$1"; cat "$1.pub"; }
# admin NAME: prints an entry of `user` with the group sudo, and the key in the file NAME.
admin() { [ -e "$1" ] || new_key "$1"; echo "$1: {groups: [sudo], authorized_keys: [$(cat "$1.pub")]}"; }
# lets_in USER [KEY], keeps_out USER [KEY]: sshd must accept or reject that key, by default the one with the user's name.
lets_in() { ssh -i "${2:-$1}" "$1@box" true 2>ssh.txt || fail "$1 cannot log in with the key ${2:-$1}: $(cat ssh.txt)"; }
keeps_out() { exits 255 ssh -i "${2:-$1}" "$1@box" true 2>ssh.txt && grep -q 'Permission denied' ssh.txt || fail "the key ${2:-$1} still opens $1: $(cat ssh.txt)"; }
# has_sudo USER, lacks_sudo USER: whether sudo must make that user root.
has_sudo() { [ "$(runuser -u "$1" -- sudo -n id -u 2>&1)" = 0 ] || fail "$1 cannot use sudo"; }
lacks_sudo() { exits 1 runuser -u "$1" -- sudo -n true 2>sudo.txt && grep -q '^sudo' sudo.txt || fail "$1 can still use sudo"; }
# is_in USER GROUP: whether the user is a member.
is_in() { id -nG "$1" | grep -qw "$2"; }
lacks_password() { [ "$(getent shadow "$1" | cut -d: -f2)" = '*' ] || fail "$1 still has a password"; }
