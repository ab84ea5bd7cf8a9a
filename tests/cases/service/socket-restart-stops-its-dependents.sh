# Restarts ssh.socket while sshd runs, which takes a stop of the service. Tunnels depend on either.
# Right: they all run afterwards.
# Tier: slow
. "$LIB/ssh-socket.sh"
ssh_by_socket; tunnels; mkdir /etc/systemd/system/ssh.socket.d
manifest <<'END'
- file: [/etc/systemd/system/ssh.socket.d/port.conf: {ensure: present, content: "[Socket]\nListenStream=2200\n"}]
- service: [ssh.socket: {subscribe: ["file#*"]}]
END
applies; are_running ssh ssh.socket $TUNNELS
within 60 answers 2200 || fail "the new port is closed"
