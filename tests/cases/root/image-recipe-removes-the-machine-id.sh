# An image has a machine id, and dbus has a copy, from which systemd would restore it. The user follows docs/rescue.md.
# Right: systemd makes another id.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/debian-card.sh"
need systemctl
old=0123456789abcdef0123456789abcdef
mkdir -p card/var/lib/dbus; rm -f card/{etc,var/lib/dbus}/machine-id
echo $old | tee card/etc/machine-id >card/var/lib/dbus/machine-id
recipe rescue 'Prepare an SD card or an image'
own_keys_manifest
applies --root /case/card m.yaml
quietly systemd-machine-id-setup --root /case/card
exits 1 grep $old /case/card/etc/machine-id || fail "all boards get one machine id"
