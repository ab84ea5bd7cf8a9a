# Changes a setting of sshd under ssh.socket. Tunnels depend on the service or the socket, directly or through others.
# Right: they all run afterwards. A reload interrupts no tunnel that merely requires sshd, and a restart is passed on.
# Tier: slow
. "$LIB/ssh-socket.sh"
ssh_by_socket; tunnels
process() { systemctl show --value -p MainPID "$1"; }
before=$(process Requires-service)
sshd_setting 'MaxAuthTries 4' 'on_change: reload'; applies; are_running ssh ssh.socket $TUNNELS
[ "$(process Requires-service)" = "$before" ] || fail "a reload has interrupted the tunnel"

ubuntu_generator; before=$(process PartOf-service)
sshd_setting 'Port 22\nPort 2200'; applies; are_running ssh ssh.socket $TUNNELS
[ "$(process PartOf-service)" != "$before" ] || fail "the restart is not passed on"
within 60 answers 2200 || fail "the new port is closed"
