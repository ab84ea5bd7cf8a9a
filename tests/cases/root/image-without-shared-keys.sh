# The user applies the recipe of docs/rescue.md to an image, and later to a running board.
# Right: the image has no host keys, and the board keeps its own.
# Tier: slow
. "$LIB/recipes.sh"
need sshd
ssh-keygen -A >/dev/null; cp -p /etc/ssh/ssh_host_ed25519_key.pub /case/before
mkdir -p /srv/card/{usr,var/lib/dbus}; quietly cp -a /etc /bin /sbin /lib* /srv/card/; quietly mount --bind /usr /srv/card/usr
recipe rescue 'Prepare an SD card or an image'
own_keys_manifest
applies --root /srv/card m.yaml
[ -z "$(find /srv/card/etc/ssh -name 'ssh_host_*')" ] || fail "the image has host keys"
applies; stable
cmp -s /case/before /etc/ssh/ssh_host_ed25519_key.pub || fail "the board has another key"
