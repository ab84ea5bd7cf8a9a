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
takes_passwords() { /usr/sbin/sshd -T | grep -qix 'passwordauthentication yes'; }
# sshd_service: as `server`, with the init script `sshd`. Its restart and its reload check nothing, and end the old server.
sshd_service() {
    server; echo 'KbdInteractiveAuthentication no' >>/etc/ssh/sshd_config; install /dev/null /etc/init.d/rcS
    install /dev/stdin /etc/init.d/sshd <<'END'
#!/bin/sh
case $1 in
    start) /usr/sbin/sshd && until [ -s /run/sshd.pid ]; do sleep 0.1; done ;;
    stop) pid=$(cat /run/sshd.pid); kill "$pid"; while [ -e /run/sshd.pid ] || [ -n "$(ss -Htl)" ]; do sleep 0.1; done ;;
    restart | reload) $0 stop; $0 start ;;
    status) kill -0 "$(cat /run/sshd.pid)" 2>/dev/null || exit 3 ;;
esac
END
    need ss; within 10 test -s /run/sshd.pid || fail "setup: no pid file"
}
# survives: a new login works now, and also with a new server, as after a boot.
survives() {
    logs_in || fail "no login after: $(cat m.yaml)"
    /etc/init.d/sshd restart >restart.txt 2>&1 && within 10 logs_in || fail "no login after a boot: $(cat restart.txt m.yaml)"
}
