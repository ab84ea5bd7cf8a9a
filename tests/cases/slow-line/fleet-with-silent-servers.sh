# The fleet of the tutorial is 600 ms away. Its first server freezes, and later all three.
# Right: with two servers, a new agent connects and a revision is rolled out. With none, a run fails with the cause, and TERM ends a run and the agent.
# Tier: system
. "$LIB/distant-fleet.sh"
far 600; starts_fleet
kill -STOP "${servers[1]}"
agent_of() { on "$1" ccm agent status --json | jq .process; }
stops() { kill "$1"; while [ -e "/proc/$1" ]; do sleep 0.02; done; }
stops "$(agent_of nas)"; on nas ccm agent 2>nas.log &
within 120 on nas ccm agent run >run.txt 2>&1 || fail "no fetch from the other servers: $(cat run.txt)"
all_current; rolls_out 8081
timed ends 0 on nas ccm apply --noop obj://FLEET/nas.ccm

kill -STOP "${servers[@]}"
timed ends 1 on nas ccm apply obj://FLEET/nas.ccm; cat out.txt
shows 'cannot connect to n[123].nats.example.net:4222: timed out'
connections() { at_board ss -Htn state established dport 4222 | wc -l; }
has_more_connections() { [ "$(connections)" -gt "$1" ]; }
before=$(connections); $BEHIND_LINE ccm apply obj://FLEET/nas.ccm >out.txt 2>&1 & run=$!
within 30 has_more_connections "$before" || fail "setup: no connection"
timed stops $run; exits 143 wait $run || fail "TERM does not end the run: $(cat out.txt)"
agent=$(agent_of nas) before=$(connections); on nas ccm agent run >run.txt 2>&1 &
within 30 has_more_connections "$before" || fail "setup: no fetch"
timed stops "$agent"; grep -qi stopp nas.log || fail "the agent has crashed: $(tail -n 2 nas.log)"
