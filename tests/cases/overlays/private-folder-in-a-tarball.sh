# An overlay keeps a key with 0644 in a folder with 0700. A package has already made that folder, with 0755.
# Right: the folder becomes private, as in a run from the site's folder.
. "$LIB/overlay-checkout.sh"
copy_to /; put etc/app/keys/tls.key; chmod 700 site/overlay/etc/app/keys
for road in folder tarball bundle; do rm -rf /etc/app; mkdir -p /etc/app/keys; arrives $road; has_modes 700 /etc/app/keys; done
