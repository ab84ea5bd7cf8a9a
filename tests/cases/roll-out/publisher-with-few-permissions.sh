# A publisher may store, list and purge objects, and read reports. It may not ask the bucket's leader for messages or for its info.
# Right: it can publish and prune, and still notices another publish. The refusals in the server's log do not grow with time or with the fleet.
. "$LIB/two-publishers.sh"
cat >server.conf <<'END'
no_auth_user: admin
authorization: {users: [{user: admin, password: x}, {user: narrow, password: x, permissions: {publish: [
    "$O.FLEET.>", "$JS.API.DIRECT.GET.>", "$JS.API.STREAM.PURGE.OBJ_FLEET", "$JS.API.STREAM.INFO.KV_FLEET_STATUS"]}}]}
END
server_on 4222 -c server.conf
echo '{"url": "nats://narrow:x@127.0.0.1"}' >~/.config/nats/context/NARROW.json
refusals() { grep -c Violation 4222.log; }

starts_with a b c d
record a b; stores --context NARROW --prune; shows '/d removed'
has_no_unused_chunks
exits 1 grep 'Violation.*MSG.GET' 4222.log || fail "each removal is a refusal"

before=$(refusals)
rolls_out --context NARROW
too_many() { [ $(($(refusals) - before)) -gt 3 ]; }
never 2 too_many || fail "each look at the bucket is a refusal"
meanwhile 'a b' urgent
finishes 1 'somebody else has changed'; gets b urgent
