# A bucket has one replica, and the two other servers are stopped. The bucket has a leader, but the cluster has none.
# Right: --prune still removes a machine.
# Tier: system
. "$LIB/nats-cluster.sh"
mesh 2; says one; ends 0 ccm mesh publish FLEET
finds_keeper OBJ_FLEET
for n in 1 2 3; do [ "$n" = "$keeper" ] || kill "${servers[n]}"; done
has_no_leader() { nats --context CCM request '$JS.API.STREAM.NAMES' '' 2>&1 | grep -q 'temporarily unavailable'; }
within 100 has_no_leader || fail "setup: the cluster keeps its leader"
mesh 1; ends 0 ccm mesh publish FLEET --prune
grep -q '/m2 removed' out.txt || fail "$(cat out.txt)"
