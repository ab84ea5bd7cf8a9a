# A Mac's stick has a hidden EFI partition beside the one with site.ccm. Another stick has only photos of a building site.
# Right: the last signal is OK, and nothing is written beside the photos or to the EFI partition.
. "$LIB/stick-device.sh"
mkdir /srv/sticks/sda2; bundle 1 /srv/sticks/sda2/site.ccm; touch /srv/sticks/sdb1/site-photos.zip
visit sda2; visit sda1; visit sdb1
[ "$(tail -n 1 signals)" = OK ] || fail "the signals are: $(xargs <signals)"
[ -z "$(ls /srv/sticks/sda1)" ] && [ "$(ls /srv/sticks/sdb1)" = site-photos.zip ] || fail "a stick without a site is written"
