# The user moves sshd to port 2200 while ssh.socket listens on 22. OpenSSH is 10.6.
# Right: the run exits 4 and says that the port stays closed, as with OpenSSH 10.0.
# Tier: slow
. "$LIB/ssh-socket.sh"
ssh_by_socket; mixed_case_sshd; sshd_setting 'Port 2200'
refuses 4 'port 2200 stays closed'
