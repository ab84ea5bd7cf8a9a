# The user prepares a Debian image with the recipe of docs/rescue.md, and boots it with the real systemd.
# Right: the image has no host keys. After the boot, root logs in, and a restart of ssh keeps the new keys.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/systemd.sh"
need sshd ssh
systemd_with ssh.service; quietly command systemctl --root / enable ssh
ssh-keygen -A >/dev/null; ssh-keygen -q -t ed25519 -N '' -f key; install -D -m 600 key.pub /root/.ssh/authorized_keys
mkdir -p /srv/card/{usr,var}; quietly cp -a /etc /bin /sbin /lib* /srv/card/; quietly mount --bind /usr /srv/card/usr
recipe rescue 'Prepare an SD card or an image'
own_keys_manifest
ends 0 command ccm apply --root /srv/card m.yaml
[ -z "$(find /srv/card/etc/ssh -name 'ssh_host_*')" ] || fail "the image has host keys"

mount --bind /srv/card/etc /etc; power_on
logs_in() { ends 0 ssh -F none -i /case/key -o BatchMode=yes -o UserKnownHostsFile=known -o "StrictHostKeyChecking=$1" root@127.0.0.1 true; }
ends 0 systemctl start multi-user.target; logs_in accept-new
ends 0 systemctl restart ssh; logs_in yes
