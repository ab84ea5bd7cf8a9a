# Limits sshd to one address. Debian's ssh.socket ignores that, and goes on listening on all addresses.
# Right: a warning names ListenStream, as it does for a port. It does not fail a strict run.
. "$LIB/ssh-socket.sh"
ssh_by_socket
sshd_setting 'ListenAddress 127.0.0.2'; echo '  strict: true' >>m.yaml
applies; within 60 answers 22 || fail "setup: the socket has followed sshd"
[ "$(grep -c 'address 127.0.0.2 is not used.*ListenStream' out.txt)" = 1 ] || fail "not one warning: $(cat out.txt)"
