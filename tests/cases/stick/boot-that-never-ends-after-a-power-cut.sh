# The power fails during a run, and the next boot never ends. The boot after that stops before basic.target.
# Right: the stored site is finished without a stick, and a stick still works in the last boot.
# Tier: slow
. "$LIB/stick-device.sh"
echo BOOT_SECONDS=2 >>/etc/default/ccm-stick
bundle 1 /srv/sticks/sda1/site.ccm "- exec: [{'test -e /case/running || { touch /case/running; sleep infinity; }': {provider: shell}}]"
switch_on; plug
within 60 test -e running || fail "setup: the site does not run"
cut_power
service rc-local Type=forking TimeoutSec=0 'ExecStart=/bin/sleep infinity'
switch_on
within 45 has_site 1 || fail "the stored site is not finished"
cut_power

printf '%s\n' '[Unit]' DefaultDependencies=no Before=sysinit.target '[Service]' Type=oneshot 'ExecStart=/bin/sleep infinity' >/etc/systemd/system/dialog.service
ln -s ../dialog.service /etc/systemd/system/multi-user.target.wants/
bundle 2 /srv/sticks/sda1/site.ccm
switch_on; plug
within 45 has_result 'OK: version 2' || fail "the stick is ignored; the signals are '$(xargs <signals)'"
