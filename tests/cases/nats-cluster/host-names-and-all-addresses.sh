# Three servers listen on all their addresses, and machines know them by name. A machine may read a value, but not ask for stream info.
# Right: the healthy cluster gets no request that it refuses. Once the first server has lost its peers, the value comes from another.
# Tier: slow
. "$LIB/nats-divided.sh"
LISTEN=0.0.0.0 cluster 3 1
for n in 1 2 3; do echo "10.9.0.$n n$n"; done >>/etc/hosts
context CCM admin "$(urls 2 3)"; context BOARD board n1:4221,n2:4222,n3:4223
admin kv add CFG --replicas 3; admin kv put CFG word old
is_replicated KV_CFG
echo "- file: {name: /srv/word, ensure: present, content: \"{{ kvGet('CFG', 'word') }}\"}" | manifest
reads() { applies m.yaml --context BOARD; has_text /srv/word "$1"; }
reads old
exits 1 grep Violation n?.log || fail "a healthy cluster has refused a request"

divide
admin kv put CFG word new
admin stream info KV_CFG -j; last=$(jq .state.last_seq answer.txt)
for n in 2 3; do
    within 30 reports "$n" 'jsz?streams=true' ".account_details[].stream_detail[].state.last_seq >= $last" || fail "setup: n$n lacks the value"
done
reads new
