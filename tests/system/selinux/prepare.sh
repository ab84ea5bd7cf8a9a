# Completes and labels the system, in a chroot. Its boot starts only sshd, and runs check.sh in a login of root.
export PATH=/usr/sbin:/usr/bin
mkdir -p /root/.ssh
ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys
printf '%s\n' 'StrictHostKeyChecking no' 'BatchMode yes' 'KexAlgorithms curve25519-sha256' >/root/.ssh/config
echo 0123456789abcdef0123456789abcdef >/etc/machine-id
rm /usr/lib/systemd/system-generators/*
cat >/etc/systemd/system/test.service <<'END'
[Unit]
Wants=ssh.service systemd-user-sessions.service
After=ssh.service systemd-user-sessions.service
SuccessAction=reboot-immediate
FailureAction=reboot-immediate
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'ssh 127.0.0.1 sh -eu /opt/test/check.sh 2>&1 | cat >/dev/console'
END
setfiles -m -F /etc/selinux/default/contexts/files/file_contexts /
