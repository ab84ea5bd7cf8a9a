# Beside site.ccm are a Mac's hidden file, a backup of the last site, and a bundle with a higher number for other devices.
# Right: the device applies site.ccm.
. "$LIB/stick-device.sh"
quietly ccm bundle keygen -s other.key -p other.pub
bundle 1 /srv/sticks/sda1/site-old.ccm; bundle 2 /srv/sticks/sda1/site.ccm
SECRET=other.key bundle 9 /srv/sticks/sda1/site-north.ccm
head -c 4096 /dev/zero >/srv/sticks/sda1/._site.ccm
visit
has_site 2 && has_result 'OK: version 2' || fail "the result is: $(cat /srv/sticks/sda1/results/*.txt)"
