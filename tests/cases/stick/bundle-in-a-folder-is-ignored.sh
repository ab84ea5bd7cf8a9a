# The technician unpacks a zip onto the stick, so site.ccm lies in a folder.
# Right: the device applies it.
. "$LIB/stick-device.sh"
mkdir '/srv/sticks/sda1/Update June'; bundle 1 '/srv/sticks/sda1/Update June/site.ccm'; visit
has_site 1 && has_result 'OK: version 1' || fail "the bundle is ignored; the signals are '$(xargs <signals)'"
