# A link of an overlay becomes a folder, and a file does too. The same release changes another file.
# Right: one run applies all of it, and writes nothing through the old link.
. "$LIB/overlay-revisions.sh"
mkdir -p base/etc/dropbear
point overlay/root/.ssh ../etc/dropbear; put overlay/etc/wireless; put overlay/etc/version 1; release 1
rm overlay/root/.ssh overlay/etc/wireless; put overlay/root/.ssh/config; put overlay/etc/wireless/usb; put overlay/etc/version 2; release 2
follows 1 2
