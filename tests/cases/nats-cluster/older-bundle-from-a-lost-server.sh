# An agent has applied a revision, and then reads the one before from a server that has old data and does not know it yet.
# Right: the roll-out does not blame a backup, and the agent is current again long before its interval.
# Tier: slow
. "$LIB/nats-divided.sh"
agent_with_old_copy
publishes --wait 1h
unaware_server; ccm agent run >run.txt 2>&1
is_refused() { command nats -s 127.0.0.1:4223 kv get FLEET_STATUS a --raw >report 2>&1 && grep -q 'older than' report; }
within 60 is_refused || fail "setup: $(cat report run.txt)"
has two || fail "the older bundle was applied"

# In a cluster, a report is stored by the leader.
admin kv put FLEET_STATUS a "$(cat report)"
ends 1 ccm mesh publish FLEET --key fleet.key --wait 1s
shows 'a refused when the wait timed out'; shows 'has lost the cluster: check the servers'
exits 1 grep backup out.txt || fail "$(cat out.txt)"

kill "$unaware"
within 90 is_current || fail "the agent stays refused: $(cat status.txt)"
