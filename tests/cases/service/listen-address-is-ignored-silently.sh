# Limits sshd to one address. Debian's ssh.socket ignores that, and goes on listening on all addresses.
# Right: the run fails, and names ListenStream, as it does for a port.
. "$LIB/ssh-socket.sh"
ssh_by_socket
sshd_setting 'ListenAddress 127.0.0.2'
refuses 4 '[ssh-socket]'; within 60 answers 22 || fail "setup: the socket has followed sshd"
[ "$(grep -c 'address 127.0.0.2 is not used.*ListenStream' out.txt)" = 1 ] || fail "not one error: $(cat out.txt)"
