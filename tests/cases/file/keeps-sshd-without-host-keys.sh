# A run prepares a machine for cloning: it writes a drop-in, and removes the host keys.
# Right: it succeeds, although `sshd -t` now fails.
. "$LIB/local-sshd.sh"
sshd_files; quietly /usr/sbin/sshd -t
manifest <<'END'
- file:
    - /etc/ssh/sshd_config.d/10-site.conf: {content: "X11Forwarding no\n"}
    - /etc/ssh/box: {ensure: absent}
END
applies; [ ! -e /etc/ssh/box ] || fail "the key stays"
