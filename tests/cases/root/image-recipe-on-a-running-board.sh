# The recipe of docs/rescue.md for images is applied again to the running board.
# Right: the board keeps its host keys and its machine id.
# Tier: slow
. "$LIB/recipes.sh"
need sshd
ssh-keygen -A >/dev/null
recipe rescue 'Prepare an SD card or an image'
own_keys_manifest
mkdir -p /var/lib/dbus; rm -f /var/lib/dbus/machine-id /etc/machine-id
echo 0123456789abcdef0123456789abcdef | tee /etc/machine-id >/var/lib/dbus/machine-id
sha256sum /etc/ssh/ssh_host_* /etc/machine-id /var/lib/dbus/machine-id >sums
applies; stable
ends 0 sha256sum --quiet -c sums
