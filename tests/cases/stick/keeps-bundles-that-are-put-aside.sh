# Beside site.ccm are a test and next month's update, in a folder. Both have the same key and a higher number.
# Right: the device applies site.ccm.
. "$LIB/stick-device.sh"
mkdir /srv/sticks/sda1/later
bundle 1 /srv/sticks/sda1/site.ccm; bundle 2 /srv/sticks/sda1/site-test.ccm; bundle 3 /srv/sticks/sda1/later/site.ccm
visit; has_site 1 && has_result 'OK: version 1' || fail "the result is: $(cat /srv/sticks/sda1/results/*.txt)"
