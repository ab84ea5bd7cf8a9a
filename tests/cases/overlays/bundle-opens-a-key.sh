# A key of an overlay has the mode 0600. So has the manifest, since it holds a password. All else is readable.
# Right: a bundle keeps the key private, as the folder and a tarball do.
. "$LIB/overlay-checkout.sh"
copy_to /; put etc/app/conf; put etc/app/tls.key; chmod 600 site/manifest.yaml site/overlay/etc/app/tls.key
for road in folder tarball bundle; do rm -rf /etc/app; arrives $road; has_modes 600 /etc/app/tls.key; has_modes 644 /etc/app/conf; done
