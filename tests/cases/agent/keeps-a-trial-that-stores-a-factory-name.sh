# A board gets its name from DHCP. A revision brings an /etc/hostname with the factory name, for which nothing is published.
# Right: the trial is undone, since no revision would arrive after a reboot.
# Tier: system
. "$LIB/signed-fleet.sh"
. "$LIB/timer.sh"
rm -f /etc/hostname; hold_timers 2
server; offer one; publishes; agent 'confirm_within: 9s'
offer two 'file: {name: /etc/hostname, ensure: present, content: buildroot}'; publishes
within 60 has_ended 2 && grep -qE '^2 .* undone ' history.txt && [ ! -e /etc/hostname ] || fail "the name is kept: $(cat history.txt)"
