# A udev rule mounts each stick with systemd-mount, for the device's recordings. The user plugs in an empty stick.
# Right: that mount gets some seconds to go first, since it would be read-only while ccm-stick has the stick.
# Tier: slow
. "$LIB/stick-device.sh"
switch_on; within 30 has_booted || fail "setup: no boot"
began=$SECONDS; plug
within 30 test -e mounted || fail "the stick is never read"
[ $((SECONDS - began)) -ge 5 ] || fail "the stick is mounted after $((SECONDS - began)) seconds"
