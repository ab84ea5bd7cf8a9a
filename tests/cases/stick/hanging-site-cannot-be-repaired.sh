# A site starts a program that stays in the foreground. The technician plugs in the repaired site, and switches off and on.
# Right: the device applies the repaired site.
# Tier: slow
. "$LIB/stick-device.sh"
bundle 1 /srv/sticks/sda1/site.ccm "- exec: [{'touch /case/running; sleep infinity': {provider: shell}}]"
switch_on; plug
within 60 test -e running || fail "setup: the first site does not run"
cut_power
bundle 2 /srv/sticks/sda1/site.ccm
switch_on; plug
within 45 has_result 'OK: version 2' || fail "the boot runs the hanging site again, and the stick is never read"
