# A run removes the host keys and /run/sshd, and restarts sshd. Its init script makes both, as on Alpine.
# Right: the run succeeds, and the user logs in to a new server.
. "$LIB/local-sshd.sh"
sshd_service; sed -i /^HostKey/d /etc/ssh/sshd_config; quietly ssh-keygen -A; old=$(cat /run/sshd.pid)
sed -i 's|start) /usr|start) ssh-keygen -A; mkdir -p /run/sshd; /usr|' /etc/init.d/sshd
manifest <<'END'
- file: ["/etc/ssh/ssh_host_{{ Item }}_key": {each: [rsa, ecdsa, ed25519], ensure: absent}]
- exec: [rmdir /run/sshd: {}]
- service: [sshd: {provider: sysv, subscribe: ["file#/etc/ssh/*"]}]
END
applies; rm ~/.ssh/known_hosts; [ "$(cat /run/sshd.pid)" != "$old" ] || fail "no new server"; survives
