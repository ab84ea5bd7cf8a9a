# The browser saves the second update as `site (1).ccm`. The technician copies it to the stick that still has the first.
# Right: the device applies the second update.
. "$LIB/stick-device.sh"
bundle 1 /srv/sticks/sda1/site.ccm; visit; has_site 1 || fail "setup: the first update fails: $(cat out.txt)"
bundle 2 '/srv/sticks/sda1/site (1).ccm'; rm -r /srv/sticks/sda1/results; visit
has_site 2 && has_result 'OK: version 2' || fail "the device has version $(cat /etc/site), and signals $(tail -n 1 signals)"
