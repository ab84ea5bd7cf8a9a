# Adds a second port with the cookbook's recipe for sshd, on Ubuntu. There ssh.socket listens, and a generator gives it the ports.
# Right: both ports answer, also if only the socket was running. An undo closes the port.
# Evidence: https://github.com/willshersystems/ansible-sshd/issues/307
# Tier: slow
. "$LIB/ssh-socket.sh"
ssh_by_socket; ubuntu_generator
manifest <<'END'
- file: [/etc/ssh/sshd_config.d/10-site.conf: {ensure: present, content: "Port 22\nPort 2200\n"}]
- service: [ssh: {subscribe: ["file#/etc/ssh/sshd_config.d/10-site.conf"]}]
END
for verb in start stop; do
    quietly systemctl $verb ssh
    applies --undoable m.yaml
    ! grep -q 'stays closed' out.txt || fail "a needless warning"
    within 5 answers 2200 && answers 22 || fail "$verb: reported as done, but the new port is closed"
    ends 0 ccm undo
    answers 22 && ! answers 2200 || fail "$verb: the undo has not restored the ports"
done
