# Changes a setting of sshd and reloads it, as examples/roles/ssh does. The machine uses ssh.socket, so Debian's sshd dies of the reload.
# Right: the run succeeds, and sshd answers, also after a wrong setting. A port that the socket ignores fails the run. Without the socket, sshd is reloaded.
# Tier: slow
. "$LIB/ssh-socket.sh"
ssh_by_socket
sets() { manifest <<END; }
- file: [/etc/ssh/sshd_config.d/10-site.conf: {ensure: present, content: "$1\n"}]
- service: [ssh: {ensure: running, on_change: reload, subscribe: ["file#/etc/ssh/sshd_config.d/10-site.conf"]}]
END
sets 'MaxAuthTries 4'; applies
systemctl -q is-active ssh && answers 22 || fail "sshd has died"
! grep -q 'stays closed' out.txt || fail "a needless warning"
process() { systemctl show --value -p MainPID ssh; }

before=$(process); sets 'Prot 22'; refuses 4 Prot
[ "$(process)" = "$before" ] && answers 22 || fail "a wrong setting has ended sshd"
sets 'Port 2200'; refuses 4 '[ssh-socket]'
grep -q 'port 2200 stays closed' out.txt && answers 22 || fail "no error about the port"

systemctl stop ssh.socket ssh; systemctl start ssh
before=$(process); sets 'Port 2201'; applies
[ "$(process)" = "$before" ] && answers 2201 || fail "no reload without the socket"
