# The disk of the machine a is cloned, and the clone is called b. Its agent.yaml has the fixed address of a's bundle.
# Right: the clone does not apply the cached bundle. An agent that was running when the name changed goes on with it.
# So does a machine that has no name yet, as when DHCP does not answer.
need busybox
. "$LIB/signed-fleet.sh"
server; offer one 'hostname: {name: a, persist: false}'; publishes
echo 'manifests: [obj://FLEET/a.ccm]' >$CONF/agent.yaml
says() { ccm agent status 2>&1 | tee status.txt | grep -q "$1"; }
ccm agent 2>>agent.log & agent=$!
within 30 says 'State: good' || fail "setup: $(cat status.txt)"
hostname by-dhcp; ends 0 ccm agent run
[ "$(hostname)" = a ] || fail "the name was not repaired"
kill $agent; wait $agent

hostname b; rm /srv/revision
ccm agent 2>>agent.log & agent=$!
within 30 says 'State: \(good\|failed\)'
says 'is for the machine a' && [ ! -e /srv/revision ] || fail "the clone: $(cat status.txt)"
kill $agent; wait $agent

for none in localhost localhost.localdomain '(none)'; do
    busybox hostname "$none"
    ccm agent 2>>agent.log & agent=$!
    within 30 test -e /srv/revision || fail "$none: $(tail -n 1 agent.log)"
    kill $agent; wait $agent; rm /srv/revision
done

hostname A.example.net
ccm agent 2>>agent.log &
within 30 test -e /srv/revision || fail "the original: $(tail -n 1 agent.log)"
