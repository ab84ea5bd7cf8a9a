# Commands of a trial stop sshd or move it to another port, and no resource subscribes to them.
# Right: after the undo, sshd answers as before. If it cannot start, the run is undone in part. An sshd that did not run stays down.
# Tier: system
. "$LIB/systemd.sh"
need sshd ssh
ssh-keygen -A >/dev/null
systemd_with ssh.service ssh.socket
power_on
answers() { ssh-keyscan -T 2 -t ed25519 127.0.0.1 2>/dev/null | grep -q ed25519; }
is_silent() { ! answers; }
# breaks COMMAND [EARLIER-RESOURCE]
breaks() {
    printf '%s\n' "${2-}" "- exec: {name: it, provider: shell, command: '$1; true', undo: 'true'}" | manifest
    applies --confirm-within 1m --allow-irreversible m.yaml
    within 5 is_silent || fail "setup: sshd answers after $1"
}
recovers() { breaks "$@"; ends 0 ccm undo; within 5 answers || fail "no sshd after the undo of $1"; }
port='- line: {name: /etc/ssh/sshd_config, line: Port 2222}'

breaks 'systemctl try-restart ssh' "$port"
ends 0 ccm undo
is_silent || fail "the undo has started sshd"

systemctl start ssh
recovers 'systemctl stop ssh'
recovers 'systemctl mask --now ssh'
recovers 'systemctl restart ssh' "$port"
recovers 'echo PermitRootLogin noo >>/etc/ssh/sshd_config; systemctl restart ssh'
recovers 'echo SSHD_OPTS=-p2222 >/etc/default/ssh; systemctl restart ssh'
recovers 'chmod -R 755 /etc/ssh; systemctl restart ssh'

breaks 'systemctl stop ssh; chmod -x /usr/sbin/sshd'
ends 4 ccm undo
chmod +x /usr/sbin/sshd

mkdir /etc/systemd/system/ssh.socket.d
systemctl stop ssh; systemctl reset-failed; systemctl start ssh.socket
recovers 'systemctl stop ssh.socket ssh'
recovers 'systemctl daemon-reload; systemctl stop ssh; systemctl restart ssh.socket' \
    '- file: {name: /etc/systemd/system/ssh.socket.d/a.conf, ensure: present, content: "[Socket]\nListenStream=\nListenStream=2222\n"}'
