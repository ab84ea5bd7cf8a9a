# Two buckets have three replicas. Between the first publish to one and that to the other, a server is closed to new streams.
# Right: the bucket for reports gets three replicas, and later one. Both publishes succeed without a warning.
# Tier: system
. "$LIB/nats-cluster.sh"
admin object add EARLY --replicas 3
admin object add LATE --replicas 3
mesh 2; says one
publishes_with_replicas() {
    local count
    ccm mesh publish $1 >out.txt 2>&1 || fail "$(tail -1 out.txt)"
    ! grep -i warn out.txt || fail "$1: a warning"
    admin stream info KV_$1_STATUS -j; count=$(jq .config.num_replicas answer.txt)
    [ "$count" = $2 ] || fail "$1_STATUS has '$count' replicas, not $2"
}
publishes_with_replicas EARLY 3

kill ${servers[3]}
is_gone() { ! kill -0 ${servers[3]} 2>/dev/null; }
within 30 is_gone || fail "setup: n3 does not stop"
echo 'server_tags: ["!jetstream"]' >closed.conf
start_member 3 -c closed.conf
has_no_room() {
    ! nats --context CCM kv add TRIAL$RANDOM --replicas 3 >admin.txt 2>&1 && grep -q 'no suitable peers' admin.txt
}
within 30 has_no_room || fail "setup: $(tail -1 admin.txt)"
publishes_with_replicas LATE 1
