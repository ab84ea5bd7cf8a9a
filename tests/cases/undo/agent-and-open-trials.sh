# An agent is restarted during its trial. Later an operator opens a trial, and a revision arrives.
# Right: the new agent confirms the first trial, and waits for the operator's without confirming it.
# Tier: slow
need busybox
. "$LIB/agent-revisions.sh"
echo '- file: {name: /srv/first, ensure: present, content: x}' | manifest first.yaml
printf 'manifests: [%s, %s]\nconfirm_within: 6s\n' $PWD/first.yaml $web/m.yaml >/etc/choria/ccm/agent.yaml
hold_timers
# The trial stays open while the server does not answer.
publish 1 "kill -STOP $server"; ccm agent 2>agent.log & agent=$!
reaches "1"; within 5 test -e /var/lib/ccm/journal/1.trial; kill $agent; wait $agent; kill -CONT $server
ccm history | grep -q trial || fail "set-up: no open trial: $(ccm history)"
ccm agent 2>agent.log &
ccm_runs() { ccm agent run >status.txt 2>&1; }
within 10 ccm_runs && is "1" && ends 0 ccm history && ! grep -qE 'trial|undone' out.txt || fail "not confirmed: $(ccm history) $(cat status.txt)"

echo '- file: {name: /srv/by-hand, ensure: present, content: x}' | manifest
applies m.yaml --confirm-within 2s
publish 2 'test ! -e /srv/by-hand'; ccm agent run >status.txt &
within 10 grep -q 'Waiting until the open trial' agent.log || fail "the agent does not wait: $(tail -2 agent.log)"
hold_timers 2; wait $! || fail "the agent does not wait: $(cat status.txt)"
is "1 2" && [ ! -e /srv/by-hand ] || fail "in effect: $(xargs <log)"
