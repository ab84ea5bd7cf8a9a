# A desktop has mounted the stick below /media. The device also has a USB disk of its own, without a site.
# Right: the stick is unmounted at the last signal, and the disk stays.
. "$LIB/stick-device.sh"
own_disk sdb1 /srv/logs
mkdir -p /media/user/STICK; quietly /bin/mount -t tmpfs /dev/sda1 /media/user/STICK
bundle 1 /media/user/STICK/site.ccm; cp /media/user/STICK/site.ccm /srv/sticks/sda1
visit sdb1; visit sda1
has_result 'OK: version 1' || fail "no result: $(cat out.txt)"
! grep '^/dev/sda1 ' /proc/mounts || fail "the stick is still mounted"
mountpoint -q /srv/logs || fail "the device's own disk is unmounted"
