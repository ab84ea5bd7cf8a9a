# The file /etc/rc.local runs the device's program in the foreground, so systemd never reaches multi-user.target. The device works.
# Right: a stick is applied.
# Tier: slow
. "$LIB/stick-device.sh"
service rc-local Type=forking TimeoutSec=0 'ExecStart=/bin/sleep infinity'
bundle 1 /srv/sticks/sda1/site.ccm
switch_on; plug
within 90 has_result 'OK: version 1' || fail "the stick is ignored; the signals are '$(xargs <signals)'"
