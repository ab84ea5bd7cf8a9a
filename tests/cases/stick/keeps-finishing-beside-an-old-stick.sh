# The power fails during a run. At the next boot, only a stick with an older site is in.
# Right: the stored site is finished, and the older one is refused.
# Tier: slow
. "$LIB/stick-device.sh"
bundle 2 /srv/sticks/sda1/site.ccm "- exec: [{'test -e /case/running || { touch /case/running; sleep infinity; }': {provider: shell}}]"
switch_on; plug
within 60 test -e running || fail "setup: the site does not run"
cut_power
bundle 1 /srv/sticks/sda1/site.ccm
switch_on; plug
within 45 has_site 2 || fail "the stored site is not finished"
within 20 has_result REFUSED || fail "the older stick is not refused"
