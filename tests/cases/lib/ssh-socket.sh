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
answers() { ssh-keyscan -T 60 -t ed25519 -p "$1" 127.0.0.1 2>/dev/null | grep -q ed25519; }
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
# sshd_setting TEXT [PROPERTY]: m.yaml writes that drop-in, and refreshes ssh.
sshd_setting() {
    manifest <<END
- file: [/etc/ssh/sshd_config.d/10-site.conf: {ensure: present, content: "$1\n"}]
- service: [ssh: {ensure: running, subscribe: ["file#/etc/ssh/sshd_config.d/10-site.conf"], ${2-}}]
END
}
# tunnel NAME KEY UNIT: a service that depends on the unit by that key.
tunnel() { unit "$1.service" '[Unit]' "$2=$3" "After=$3" StartLimitIntervalSec=0 '[Service]' Restart=always 'ExecStart=/bin/sleep infinity'; }
# tunnels: starts a service for each way to depend on ssh.service and ssh.socket, and two that depend on each of those.
tunnels() {
    local key on; TUNNELS=
    for key in Requires PartOf BindsTo; do for on in service socket; do
        tunnel $key-$on $key ssh.$on; tunnel $key-$on-2 Requires $key-$on.service; tunnel $key-$on-3 PartOf $key-$on-2.service
        TUNNELS+=" $key-$on $key-$on-2 $key-$on-3"
    done; done
    systemctl daemon-reload; quietly systemctl start $TUNNELS
}
# are_running UNIT...: waits until systemd has no job left, and demands that all of the units run.
are_running() {
    has_no_jobs() { [ -z "$(systemctl list-jobs --no-legend)" ]; }
    within 60 has_no_jobs || fail "systemd is still busy"
    local stopped
    stopped=$(paste <(printf '%s\n' "$@") <(systemctl is-active "$@") | grep -v $'\tactive$')
    [ -z "$stopped" ] || fail "not running: $stopped"
}
# mixed_case_sshd: a stand-in for OpenSSH 10.6, whose `sshd -T` prints keywords in mixed case.
mixed_case_sshd() {
    mv /usr/sbin/sshd /usr/sbin/sshd.real
    install /dev/stdin /usr/sbin/sshd <<'EOF'
#!/bin/sh
[ "$1" = -T ] || exec /usr/sbin/sshd.real "$@"
/usr/sbin/sshd.real "$@" | sed 's/^listenaddress/ListenAddress/; s/^port /Port /; s/^passwordauthentication/PasswordAuthentication/'
EOF
}
