# A trial's file passes `sshd -t`, but ends sshd, and systemd removes /run/sshd. Without that directory the check fails.
# Right: the undo starts sshd and repeats the check, without a warning.
. "$LIB/systemd.sh"
need sshd ssh
ssh-keygen -A >/dev/null
systemd_with ssh.service
power_on
systemctl start ssh
manifest <<'END'
- file: [/etc/ssh/sshd_config.d/a.conf: {ensure: present, content: "ListenAddress 192.0.2.77\n"}]
- exec:
    - /usr/sbin/sshd -t: {refreshonly: true, subscribe: ["file#/etc/ssh/*"]}
    - systemctl reload ssh: {undo: "true", returns: [0, 1]}   # Debian 13 waits for the result
END
applies --confirm-within 10m m.yaml
within 10 test ! -e /run/sshd || fail "setup: sshd goes on"
ends 0 ccm undo
exits 1 grep failed out.txt || fail "a warning"
systemctl -q is-active ssh || fail "sshd is down"
