# The user changes another setting of sshd while ssh.socket listens. OpenSSH is 10.6.
# Right: the run succeeds, and sshd still answers.
# Tier: slow
. "$LIB/program.sh"
. "$LIB/ssh-socket.sh"
ssh_by_socket
# A stand-in for OpenSSH 10.6, whose `sshd -T` prints keywords in mixed case.
mv /usr/sbin/sshd /usr/sbin/sshd.real
program /usr/sbin/sshd <<'END'
[ "$1" = -T ] || exec /usr/sbin/sshd.real "$@"
/usr/sbin/sshd.real "$@" | sed 's/^listenaddress/ListenAddress/; s/^port /Port /; s/^passwordauthentication/PasswordAuthentication/'
END
sshd_setting 'MaxAuthTries 3'
applies; stable
within 20 answers 22 || fail "sshd does not answer"
