# The user tries the first recipe of the cookbook, the drop-in for sshd, as a trial.
# Right: the trial runs, and is undone.
. "$LIB/timer.sh"
need sshd systemctl
manifest <<'EOF'
- file:
    - /run/sshd: {ensure: directory}
    - /etc/ssh/sshd_config.d/10-site.conf: {ensure: present, content: "PasswordAuthentication no\n"}
- exec:
    - sshd -t: {refreshonly: true, subscribe: ["file#/etc/ssh/sshd_config.d/10-site.conf"]}
EOF
hold_timers 1; applies --confirm-within 2s --allow-irreversible m.yaml
within 20 test ! -e /etc/ssh/sshd_config.d/10-site.conf || fail "the trial is not undone"
