# Refreshes sshd under ssh.socket, beside dependent units that the administrator has stopped.
# Right: those units stay stopped, also after an undo. No warning if only the socket, or both, name an address.
# Tier: slow
. "$LIB/ssh-socket.sh"
ssh_by_socket; tunnel one Requires ssh.service; tunnel two BindsTo ssh.socket
mkdir /etc/systemd/system/ssh.socket.d; unit ssh.socket.d/address.conf '[Socket]' ListenStream= ListenStream=127.0.0.1:22
for setting in 'MaxAuthTries 4' 'ListenAddress 127.0.0.1'; do
    sshd_setting "$setting"; applies
    exits 1 grep ListenStream out.txt || fail "a false warning"
done
sshd_setting 'MaxAuthTries 5'; applies --confirm-within 10m m.yaml; ends 0 ccm undo
are_running ssh.socket; within 60 answers 22 || fail "the socket does not answer"
has_text <(systemctl is-active one two) $'inactive\ninactive'
