# Root may not log in, as on most cloud images. The user runs the trial and the confirmation with sudo, in one ssh session.
# Right: that confirmation is refused, as it is for root, since sshd now lets nobody in. One from a new login counts.
# Evidence: docs/undo.md, "Confirm over a new connection"; sudoers(5), env_reset
need sshd ssh ssh-keygen sudo useradd systemctl
useradd -m -p '*' ann && echo 'ann ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ann && chmod 755 /case
ln -sf /usr/local/bin/ccm /usr/bin/   # for a secure_path without /usr/local
for name in key host; do ssh-keygen -q -t ed25519 -N '' -f $name; done
install -D -m 644 key.pub /home/ann/.ssh/authorized_keys
mkdir -p /run/sshd && "$(command -v sshd)" -f /dev/null -h /case/host -o ListenAddress=127.0.0.1 -o LogLevel=QUIET
login() { ssh -q -F /dev/null -i key -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null ann@127.0.0.1 "$@" </dev/null; }
within 10 login sudo true 2>/dev/null || fail "setup: no login with sudo"
manifest <<<'- file: [/etc/ssh/sshd_config.d/site.conf: {ensure: present, content: "AllowUsers bob\n"}]'
ends 1 login 'sudo ccm apply --confirm-within 10m --allow-irreversible /case/m.yaml || exit 9; sudo ccm confirm'
grep -q 'began before the last change' out.txt || fail "another refusal: $(tail -1 out.txt)"
ends 0 login sudo ccm confirm
