# A bucket has one replica, and its server is stopped. The other two servers work.
# Right: the errors say that, and not only "insufficient resources" or "stream is offline".
# Tier: system
. "$LIB/nats-cluster.sh"
mesh 1; says one; ends 0 ccm mesh publish FLEET
finds_keeper OBJ_FLEET
kill "${servers[keeper]}"
is_offline() { nats --context CCM request '$JS.API.STREAM.INFO.OBJ_FLEET' '' 2>&1 | grep -q 'stream is offline'; }
within 200 is_offline || fail "setup: the cluster does not miss the server"
# explains NAME ARGUMENT...
explains() { exits 1 ccm "${@:2}" >"$1.txt" 2>&1 && grep -q 'no server that keeps FLEET is running' "$1.txt"; }
explains status mesh status FLEET & status=$!
explains publish mesh publish FLEET && wait $status || fail "$(tail -n 1 status.txt publish.txt)"
