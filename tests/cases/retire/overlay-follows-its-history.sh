# An overlay renumbers an init script, and drops a udev rule and a wants-link. An image skips a release, and goes back.
# Right: it always has the files of a fresh image.
. "$LIB/overlay-revisions.sh"
put base/etc/init.d/rcS
put overlay/etc/init.d/S40camera; put overlay/etc/udev/rules.d/60-usb.rules; put overlay/etc/motd
point overlay/etc/systemd/system/multi-user.target.wants/debug.service /usr/lib/systemd/system/debug.service; release 1
mv overlay/etc/init.d/S{40,95}camera; release 2
rm -r overlay/etc/{udev,systemd}; release 3
follows 1 3 2 1 2
