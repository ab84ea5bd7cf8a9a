# The refresh of a trial restarts the agent, with each way in which systemd can end the processes of a unit.
# Right: the trial is not interrupted, and the new agent confirms it.
# Tier: slow
. "$LIB/agent-service.sh"
. "$LIB/timer.sh"
printf '#!/bin/sh\nunit=keeper\nsystemctl restart $unit\n' >/usr/local/bin/renew; chmod +x /usr/local/bin/renew
hold_timers
boot_systemd; configure 'confirm_within: 15s'
for mode in process control-group mixed; do
    under_systemd $mode; restarts renew
done
[ "$(ccm history | grep -c ' kept ')" -ge 3 ] || fail "$(ccm history)"
