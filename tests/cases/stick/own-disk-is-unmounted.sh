# A data logger writes to a USB stick that its fstab mounts. The technician puts site.ccm on that stick, since there is one port.
# Right: the site is applied, and the stick stays mounted for the logger.
. "$LIB/stick-device.sh"
own_disk sda1 /srv/logs
bundle 1 /srv/logs/site.ccm
visit; has_site 1 || fail "the site is not applied: $(cat out.txt)"
mountpoint -q /srv/logs || fail "/srv/logs is unmounted, and the last signal is $(tail -n 1 signals)"
has_result 'OK: version 1' /srv/logs || fail "no result"
