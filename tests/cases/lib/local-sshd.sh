# The real sshd, which lets root log in to the same copy of the machine.
# sshd_files [USE_PAM]: a valid configuration that reads the drop-ins first, as on Debian.
sshd_files() {
    need sshd ssh ssh-keygen; mkdir -p /run/sshd; rm -f /etc/ssh/sshd_config.d/*; new_key /etc/ssh/box
    printf '%s\n' 'Include /etc/ssh/sshd_config.d/*.conf' 'ListenAddress 127.0.0.1:2222' 'HostKey /etc/ssh/box' "UsePAM ${1:-yes}" >/etc/ssh/sshd_config
}
# server [USE_PAM]: `ssh box` logs in to this copy as root, whose key is the only one on the machine.
server() {
    sshd_files "$@"; find /home -mindepth 1 -delete; rm -rf ~/.ssh ~/.bashrc; mkdir -m 700 ~/.ssh; chmod 700 ~; usermod -p '*' root
    new_key ~/.ssh/id_ed25519; cp ~/.ssh/{id_ed25519.pub,authorized_keys}
    printf '%s\n' 'Host box' 'HostName 127.0.0.1' 'Port 2222' 'BatchMode yes' 'StrictHostKeyChecking no' 'LogLevel ERROR' >~/.ssh/config
    /usr/sbin/sshd; within 10 logs_in || fail "setup: no login"
}
new_key() { ssh-keygen -q -t ed25519 -N '' -f "$1"; }
logs_in() { ssh box true 2>/dev/null; }
takes_passwords() { /usr/sbin/sshd -T | grep -qx 'passwordauthentication yes'; }
