# The stick is in at boot. A service needs five seconds to prepare a folder that the site uses.
# Right: the site runs after that service, and only once.
# Tier: slow
. "$LIB/stick-device.sh"
service prepare Type=oneshot 'ExecStart=/bin/sh -c "sleep 5; mkdir /srv/data"'
bundle 1 /srv/sticks/sda1/site.ccm "- exec: [{'echo run >>/case/runs; test -d /srv/data': {provider: shell}}]"
switch_on; plug
within 60 has_result 'OK: version 1' || fail "the result is: $(cat /srv/sticks/sda1/results/*.txt)"
sleep 3; [ "$(xargs <runs)" = run ] || fail "the runs are: $(xargs <runs)"
