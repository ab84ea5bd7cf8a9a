# The traffic of the tutorial's agent with one run an hour.
. "$LIB/fleet-page.sh"
. "$DATA/lib.sh"
tutorial; hourly
agent; within 20 status || fail "not current: $(cat out.txt agent.log)"
metered sleep 900; idle=$used
metered one_run
monthly 'NATS, an hourly agent' $((4 * idle + used))
