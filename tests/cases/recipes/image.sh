# The recipe of docs/rescue.md for images is applied to one that has the keys and the id of its builder.
# Right: the image loses only these, and the commands of its ssh.service make new keys.
# Tier: slow
. "$LIB/recipes.sh"
need sshd
used_machine; unplug
ssh-keygen -A >/dev/null
id=0123456789abcdef0123456789abcdef
mkdir -p /var/lib/dbus; rm -f /{etc,var/lib/dbus}/machine-id; echo $id | tee /etc/machine-id >/var/lib/dbus/machine-id

recipe rescue 'Prepare an SD card or an image'
own_keys_manifest
commands=('ccm apply --root /srv/card m.yaml')
watch_disk /srv/card
follow
holds test -z "$(find /srv/card/etc/ssh -name 'ssh_host_*')"
edited /srv/card/etc/machine-id -$id
changed_only 'removed /srv/card/@(etc/ssh/ssh_host_*|var/lib/dbus/machine-id)' 'added /srv/card/etc/systemd/system/ssh.service.d?(/host-keys.conf)'

recipe rescue 'Prepare an SD card or an image'
own_keys_manifest
rm /etc/ssh/ssh_host_*
follow
mkdir -p /run/sshd
ends 0 sh -ec "$(sed -n 's/^ExecStartPre=//p' /etc/systemd/system/ssh.service.d/host-keys.conf)"
ends 0 sshd -t
changed_only 'added /etc/ssh/ssh_host_*' 'added /etc/systemd/system/ssh.service.d?(/host-keys.conf)'
