# The recipe of docs/rescue.md for host keys is applied to an image that has the keys of its builder, and then to the running board.
# Right: the image has no keys. The board makes its own, and keeps them.
# Tier: slow
. "$LIB/recipes.sh"
need sshd
used_machine; unplug
ssh-keygen -A >/dev/null

recipe rescue 'Prepare an SD card or an image'
commands=('ccm apply --root /srv/card m.yaml')
watch_disk /srv/card
follow
holds test -z "$(find /srv/card/etc/ssh -name 'ssh_host_*')"
changed_only 'removed /srv/card/etc/ssh/ssh_host_*'

recipe rescue 'Prepare an SD card or an image'
rm /etc/ssh/ssh_host_*
follow
holds test -s /etc/ssh/ssh_host_ed25519_key
changed_only 'added /etc/ssh/ssh_host_*'
