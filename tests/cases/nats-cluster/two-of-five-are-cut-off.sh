# Five servers listen on all their addresses, and so announce more addresses than there are servers. Two are cut off together.
# Right: machines read from the other three, and a revert reaches them. A roll-out that knows them only from announcements follows them.
# A bucket whose only replica is among the two can still be read.
# Tier: system
. "$LIB/nats-divided.sh"
LISTEN=0.0.0.0 cluster 5 2
for n in 1 2 3 4 5; do echo "10.9.0.$n n$n"; done >>/etc/hosts
context CCM admin n1:4221,n2:4222,n3:4223; context BOARD board n2:4222,n1:4221,n5:4225
context REST admin "$(urls 3 4 5)"; context FIRST admin n1:4221
offer good; publishes --replicas 5
is_far() { nats kv del ONE -f >/dev/null 2>&1; nats kv add ONE >/dev/null && nats stream info KV_ONE -j | jq -e '.cluster.leader == "n1"' >/dev/null; }
within 60 is_far || fail "setup: the bucket is never on the first server"
admin kv put ONE word only
ccm mesh publish FLEET --key fleet.key --context FIRST --wait 1h >roll-out.txt 2>&1 & publisher=$!
within 60 grep -q unchanged roll-out.txt || fail "setup: $(cat roll-out.txt)"
is_replicated OBJ_FLEET
divide
agent 'nats_context: BOARD'
within 60 test ! -e /proc/$publisher && wait $publisher || fail "the roll-out misses the report: $(tail -1 roll-out.txt)"
kill $agent; wait $agent
steps_down
offer bad; publishes --context REST
applies obj://FLEET/a.ccm --context BOARD; has bad || fail "the machine has read the old revision"
offer good; publishes; shows 'a.ccm published'
applies obj://FLEET/a.ccm --context REST; has good || fail "the cluster keeps the bad revision"

echo "- file: {name: /srv/word, ensure: present, content: \"{{ kvGet('ONE', 'word') }}\"}" | manifest
applies; has_text /srv/word only
