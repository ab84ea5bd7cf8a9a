# The traffic of the tutorial's agent, and of its line for cron.
. "$LIB/fleet-page.sh"
. "$DATA/lib.sh"
tutorial
agent; within 20 status || fail "not current: $(cat out.txt agent.log)"
row 'NATS, an agent' 4 sleep 900
stop
row 'NATS, cron every hour' 1 applies --context fleet obj://FLEET/gw.ccm --registration-destination jetstream --report-to kv://FLEET_STATUS --no-report
