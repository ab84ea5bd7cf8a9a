# The technician copies site.ccm.zip to the stick. The LED is still lit from the last update.
# Right: the result and the last signal are REFUSED, and the result names the file.
. "$LIB/stick-device.sh"
echo PK >/srv/sticks/sda1/site.ccm.zip; visit
has_result REFUSED && [ "$(tail -n 1 signals)" = REFUSED ] || fail "no refusal; the signals are '$(xargs <signals)'"
grep -qF site.ccm.zip /srv/sticks/sda1/results/*.txt || fail "the result does not name the file"
