# The refreshes of trials end the agent under runit: by `sv`, and by `kill` with a name and with a pid file.
# Right: each is done once, the trial is not interrupted, and the new agent confirms it.
# Tier: system
. "$LIB/agent-service.sh"
. "$LIB/timer.sh"
hold_timers
configure 'confirm_within: 15s'; under_runit
restarts 'sv restart keeper'
restarts 'sv t /etc/service/keeper'
restarts 'kill $(pgrep -ofx "/usr/local/bin/ccm agent")'
restarts 'kill -9 $(cat /etc/sv/keeper/supervise/pid)'
