# Trials refresh sshd under ssh.socket, stop it, or give its socket a busy port. Tunnels depend on the service or the socket.
# Right: after each undo, sshd answers and all tunnels run.
# Tier: slow
. "$LIB/ssh-socket.sh"
need busybox
ssh_by_socket; tunnels
is_back() { are_running ssh ssh.socket $TUNNELS; within 60 answers 22 || fail "sshd does not answer"; }
sshd_setting 'MaxAuthTries 4'
applies --confirm-within 10m m.yaml; is_back
ends 0 ccm undo; is_back

manifest <<<'- exec: [systemctl stop ssh.socket ssh: {undo: "true"}]'
applies --confirm-within 10m m.yaml; ends 0 ccm undo; is_back

ubuntu_generator; quietly busybox httpd -p 443 -h /srv
sshd_setting 'Port 22\nPort 443'
ends 4 ccm apply --confirm-within 10m m.yaml; is_back
grep -q 'is undone:' out.txt || fail "not undone in full: $(cat out.txt)"
