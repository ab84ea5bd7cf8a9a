# An image gets a job before its builder installs cron. The data gives root no key, since each board gets its own at the first boot.
# Right: the run succeeds, and the builder's key is gone.
. "$LIB/local-sshd.sh"
need ssh-keygen; new_key builder
mkdir -p image/etc/{cron.d,ssh} image/usr/sbin; mkdir -m 700 image/root image/root/.ssh
cp -L /etc/{passwd,group,shadow,os-release} image/etc; cp builder.pub image/root/.ssh/authorized_keys
echo 'PasswordAuthentication no' >image/etc/ssh/sshd_config; install /dev/null image/usr/sbin/sshd
manifest <<'END'
- cron: [backup: {command: /bin/true, schedule: "0 3 * * *"}]
- user: [root: {only_keys: true, authorized_keys: "{{ Data.keys }}"}]
END
echo 'data: {keys: []}' >>m.yaml
applies --root image m.yaml; ! grep -qs ssh-ed25519 image/root/.ssh/authorized_keys || fail "the image has the key"
