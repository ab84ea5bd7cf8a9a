# ccm is upgraded while a trial of the released one is open, which has stopped sshd and the tunnels that depend on it.
# Right: this ccm starts all of them again.
# Tier: system
. "$LIB/ssh-socket.sh"
released=${released:-ccm-released}
need $released
install "$(command -v $released)" /usr/local/bin/
ssh_by_socket; tunnels
manifest <<<'- exec: [systemctl stop ssh.socket ssh: {undo: "true"}]'
ends 0 inside $released apply --confirm-within 1h m.yaml
exits 3 systemctl -q is-active Requires-service || fail "setup: the tunnel runs"
ends 0 ccm undo
are_running ssh ssh.socket $TUNNELS
