# The agent watches a healthy server, but fetches from one that has old data and does not know it yet.
# Right: the agent asks again, and gets the revision long before its interval.
# Tier: system
. "$LIB/nats-divided.sh"
agent_with_old_copy
unaware_server; publishes
reads() { grep -c 'PUB .JS.API.DIRECT.GET.OBJ_FLEET' "$1.log"; }
published=$(reads 4222) fetched=0
# Only the watch still reads from the healthy server. Until it polls, this counts the fetches from the other one.
has_polled() { local count; count=$(reads 4223); [ "$(reads 4222)" -gt "$published" ] || { fetched=$count; false; }; }
has_fetched() { [ "$(reads 4223)" -gt "$fetched" ]; }
within 90 has_polled || fail "setup: the watch does not poll"
within 30 has_fetched || fail "setup: the agent does not fetch from the old server"
has one || fail "setup: the revision has arrived too early"
kill "$unaware"
within 90 has two || fail "the revision waits for the interval"
within 30 is_current || fail "$(cat status.txt)"
