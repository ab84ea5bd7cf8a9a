# The real sshd behind the ssh.socket of the real systemd.
. "$LIB/systemd.sh"

# ssh_by_socket: systemd listens on port 22, and starts the real sshd. `answers PORT` asks for its key.
ssh_by_socket() {
    need sshd ssh-keyscan
    ssh-keygen -A >/dev/null; rm -f /etc/init.d/ssh /etc/ssh/sshd_config.d/*
    cp /lib/systemd/system/ssh.{service,socket} .
    boot_systemd
    cp ssh.{service,socket} /lib/systemd/system/
    systemctl daemon-reload; quietly systemctl enable --now ssh.socket
    within 20 answers 22 || fail "setup: sshd does not answer"
}
answers() { ssh-keyscan -T 3 -t ed25519 -p "$1" 127.0.0.1 2>/dev/null | grep -q ed25519; }
# ubuntu_generator: a stand-in for Ubuntu's sshd-socket-generator, which gives the ports of sshd to the socket.
ubuntu_generator() {
    install -D /dev/stdin /etc/systemd/system-generators/ports <<'END'
#!/bin/sh
ports=$(sed -n 's/^Port //p' /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf 2>/dev/null)
[ -n "$ports" ] || exit 0
mkdir -p "$1/ssh.socket.d"
{ echo '[Socket]'; printf 'ListenStream=%s\n' '' $ports; } >"$1/ssh.socket.d/addresses.conf"
END
    quietly systemctl add-requires ssh.service ssh.socket
}
