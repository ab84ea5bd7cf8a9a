# An operator pauses the agent to try something by hand, restarts it, resumes, and asks for a run.
# Right: nothing is applied during the pause, and everything at its end; `run` waits for its run and has its exit code.
mkdir -p /etc/choria/ccm
says() { echo "- file: {name: /srv/motd, ensure: present, content: $1}" | manifest; }
says one; echo "manifests: [$PWD/m.yaml]" >/etc/choria/ccm/agent.yaml
exits 1 ccm agent run 2>/dev/null || fail "run succeeds without an agent"
exits 1 ccm agent pause 2>/dev/null || fail "a pause needs no reason"
ccm agent 2>agent.log & agent=$!
within 5 test -e /srv/motd || fail "set-up: nothing applied"
ccm agent pause "trying a modem" >/dev/null || fail "pause fails"
says two
never 2 grep -q two /srv/motd || fail "applied during the pause"
kill $agent; wait $agent; ccm agent 2>agent.log &
within 5 eval "ccm agent status | grep -q 'Paused: trying a modem'" || fail "the status has no reason"
never 2 grep -q two /srv/motd || fail "a restart ends the pause"
exits 1 ccm agent run 2>out.txt && grep -q 'trying a modem' out.txt || fail "run ignores the pause"
ccm agent resume >/dev/null
within 5 grep -q two /srv/motd || fail "not applied after the pause"
ccm agent pause "by hand" >/dev/null; echo other >/srv/motd; ccm agent resume >/dev/null
within 5 grep -q two /srv/motd || fail "a change by hand outlasts the pause"
rm /srv/motd
ccm agent run >out.txt && grep -q two /srv/motd || fail "run does not wait: $(cat out.txt)"
grep -q 'because of request' out.txt || fail "the reason is not shown"
echo '- exec: {name: /bin/false}' | manifest
ccm agent run >out.txt; [ $? = 4 ] || fail "a failed run does not end with 4"
