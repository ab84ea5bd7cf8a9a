# The agent, its worker and the watcher all die during a trial, as in a power cut.
# Right: the next agent undoes the revision, and does not apply it again.
need busybox pgrep
. "$LIB/agent-revisions.sh"
printf 'manifests: [%s]\nconfirm_within: 6s\n' $web/m.yaml >/etc/choria/ccm/agent.yaml
hold_timers
publish 1 true; ccm agent 2>agent.log & agent=$!
reaches "1"; state good
# The trial stays open while the server does not answer.
publish 2 "kill -STOP $server"; kill -HUP $agent; reaches "1 2"
is_open() { [ -e /var/lib/ccm/journal/2.trial ]; }
within 4 is_open || fail "set-up: no trial"
worker=$(pgrep -P $agent); watcher=$(pgrep -P $worker) || fail "set-up: no watcher"
kill -KILL $agent $worker $watcher; wait $agent
within 5 no_watcher; kill -CONT $server
ccm agent 2>agent.log &
reaches "1 2 1"; state undone
ends 4 ccm agent run; is "1 2 1" || fail "applied again: $(xargs <log)"
[ ! -e /var/lib/ccm/source/trial ] || fail "the trial stays open"
