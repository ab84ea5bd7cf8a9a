# The user changes another setting of sshd while ssh.socket listens. OpenSSH is 10.6.
# Right: the run succeeds, and sshd still answers.
# Tier: slow
. "$LIB/ssh-socket.sh"
ssh_by_socket; mixed_case_sshd
sshd_setting 'MaxAuthTries 3'
applies; stable
within 20 answers 22 || fail "sshd does not answer"
