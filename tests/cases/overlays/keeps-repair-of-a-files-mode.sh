# Somebody has opened a copied file to all. In the source, one script has gained x, and another has lost it.
# Right: all three follow the source.
. "$LIB/overlay-checkout.sh"
copy_to /etc/app; put conf; put on; put off; chmod +x site/overlay/off; arrives tarball
chmod 666 /etc/app/conf; chmod +x site/overlay/on; chmod -x site/overlay/off; arrives tarball
has_modes 644 /etc/app/conf; has_modes 755 /etc/app/on; has_modes 644 /etc/app/off
