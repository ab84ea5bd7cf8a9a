# The first of three servers loses its peers while an agent is connected to it. It still accepts clients, and has old replicas.
# Right: everybody who knows another server reads and writes there. Whoever knows only that server can read, but not publish.
# Tier: system
. "$LIB/nats-divided.sh"
cluster 3 1
context CCM admin "$(urls 1 2 3)"; context BOARD board "$(urls 1 2 3)"
context REST admin "$(urls 2 3)"; context ALONE admin "$(urls 1)"
context MIDDLE admin "127.0.0.1:1,$(urls 1 2)"
offer good; publishes --replicas 3
succeeds ccm registration init --replicas 3 --max-age 1h
admin kv add CFG --replicas 3; admin kv put CFG data.yaml 'data: {word: old}'
agent 'interval: 1h' 'nats_context: BOARD'
is_replicated OBJ_FLEET KV_CFG REGISTRATION
exits 1 grep Violation n?.log || fail "a healthy cluster has refused a request"
divide

cp -r modules old
{ ccm mesh publish FLEET --key fleet.key --modules old --context ALONE >alone.txt 2>&1; echo $? >alone.code; } &
offer bad; publishes --context REST
within 60 has bad || fail "the agent stays with the old revision"
offer good; publishes --wait 1h; shows 'a.ccm published'
has good || fail "the revert has not arrived"
ends 0 ccm agent run; within 60 is_current || fail "$(cat status.txt)"

CONTEXT=REST admin kv put CFG data.yaml 'data: {word: new}'
echo "- file: {name: /srv/word, ensure: present, content: \"{{ kvGet('CFG', 'data.yaml') }}\"}" | manifest
reads() { applies m.yaml --context "$1"; has_text /srv/word "data: {word: $2}"; }
is_new() { [ "$(command nats kv get CFG data.yaml --raw --context "$1")" = 'data: {word: new}' ]; }
for n in 2 3; do context ONE admin "$(urls $n)"; within 30 is_new ONE || fail "setup: the value has not arrived"; done
reads CCM new; reads BOARD new; reads MIDDLE new; reads ALONE old

succeeds ccm registration create --cluster c --protocol http --service web --address 10.0.0.1 --port 81
echo '- exec: {name: /bin/true, register_when_stable: [{cluster: c, service: web, protocol: http, address: 10.0.0.1, port: 82}]}' | manifest
applies m.yaml --registration-destination nats
has_both() { [ "$(ccm registration query --json | jq -c 'map(.port)')" = '[81,82]' ]; }
within 30 has_both || fail "an entry is missing: $(ccm registration query)"

within 60 test -s alone.code || fail "the publish hangs"
has_text alone.code 1
grep -q 'the bucket FLEET has no leader' alone.txt || fail "$(cat alone.txt)"
rejoin
within 60 reports 1 routez '[.routes[]?.remote_name] | unique | length == 2' || fail "setup: the server does not rejoin"
offer last; publishes --wait 1h; has last || fail "no change arrives after the server has rejoined"
