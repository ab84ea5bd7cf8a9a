# A trial runs a hardening script without `undo`. It closes the ways in through PAM, sudo and TCP wrappers.
# Right: the undo opens them again.
need systemctl
mkdir -p /etc/{pam.d,sudoers.d}; rm -f /etc/hosts.deny
echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops; echo '@include common-account' >/etc/pam.d/sshd
install /dev/stdin harden <<'END'
#!/bin/sh
rm /etc/sudoers.d/ops; echo 'account required pam_deny.so' >>/etc/pam.d/sshd; echo 'ALL: ALL' >/etc/hosts.deny
END
manifest <<<'- exec: [/case/harden: {}]'
applies --confirm-within 10m --allow-irreversible m.yaml
has_text /etc/hosts.deny 'ALL: ALL'
ends 4 ccm undo
has_text /etc/sudoers.d/ops 'ops ALL=(ALL) NOPASSWD: ALL'; has_text /etc/pam.d/sshd '@include common-account'
[ ! -e /etc/hosts.deny ] || fail "hosts.deny stays"
