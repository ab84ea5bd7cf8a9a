# A run writes a right drop-in, and /run/sshd goes, as when systemd stops ssh.service.
# Right: it succeeds, although `sshd -t` now fails.
. "$LIB/local-sshd.sh"
sshd_files; quietly /usr/sbin/sshd -t
manifest <<'END'
- file: [/etc/ssh/sshd_config.d/10-site.conf: {content: "X11Forwarding no\n"}]
- exec: [rmdir /run/sshd: {}]
END
applies; ! /usr/sbin/sshd -t 2>/dev/null || fail "setup: this sshd needs no such folder"
