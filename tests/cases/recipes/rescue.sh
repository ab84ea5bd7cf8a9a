# The recipes of docs/rescue.md, for the disk of a used machine. The rescue system is a used machine too.
# Right: the disk gets what the recipe names, and keeps the rest. The rescue system stays as it is.
# Tier: slow
. "$LIB/recipes.sh"
need sshd systemctl
used_machine; unplug
ln -sf /lib/systemd/systemd /sbin/init; quietly systemctl --root / disable ssh; ssh-keygen -A >/dev/null
echo db1 >/etc/hostname
printf '%s\n' '#AllowUsers root' 'AllowUsers bob' 'Match User backup' '  AllowUsers backup@10.0.0.9' >/etc/ssh/sshd_config

recipe rescue 'Repair a machine that has locked you out'
watch_disk /srv/disk
follow 'services are only enabled and disabled'
holds test "$(systemctl --root /srv/disk is-enabled ssh)" = enabled
edited /srv/disk/home/ann/.ssh/authorized_keys "+$(grep -o 'ssh-ed25519 .*' repair.yaml)"
edited /srv/disk/etc/ssh/sshd_config '-AllowUsers bob' '+AllowUsers ann bob'
changed_only 'added /srv/disk/etc/systemd/system/@(sshd.service|multi-user.target.wants/ssh.service)'

recipe rescue 'Repair a machine that has locked you out'
watch_disk /srv/disk
applies --root /srv/disk --undoable repair.yaml
succeeds "$(quoted 'ccm undo')" 'services are only enabled and disabled'
changed_only 'added /srv/disk/var/lib/ccm?(/journal|/journal/*)'

# A disk that allows all users still does.
recipe rescue 'Repair a machine that has locked you out'
watch_disk /srv/disk
echo 'Port 22' >/srv/disk/etc/ssh/sshd_config
applies --root /srv/disk repair.yaml; has_text /srv/disk/etc/ssh/sshd_config 'Port 22'
changed_only '* /srv/disk/@(etc/ssh/sshd_config|etc/systemd/system/*|home/ann/.ssh/authorized_keys)'

recipe reference/root 'Without root or namespaces'
watch_disk /srv/disk
cp "$(command -v ccm)" /srv/disk/ccm; manifest /srv/disk/site.yaml <<<'- file: [/etc/motd: {ensure: present, content: "New\n"}]'
commands=("$(quoted chroot | sed 's,DIR,/srv/disk,')")
follow '/proc is not mounted'
edited /srv/disk/etc/motd '-Old news' +New
changed_only 'added /srv/disk/@(ccm|site.yaml)'
