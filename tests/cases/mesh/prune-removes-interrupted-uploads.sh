# An upload was interrupted, and has left chunks that belong to no object.
# Right: --prune keeps them while the upload may still be going on, and removes them later. The objects stay whole,
# also if a mirror that lacks them answers reads. A user who may not remove such chunks gets a warning.
# Tier: slow
. "$LIB/mesh.sh"
need python3 jq
cat >server.conf <<'EOF'
no_auth_user: admin
authorization: {users: [{user: admin, password: x}, {user: narrow, password: x, permissions: {publish: {deny: "$JS.API.STREAM.PURGE.*"}}}]}
EOF
server_on 4222 -c server.conf; machines a; runs true; publish || fail "setup: $(cat out.txt)"
quietly nats request '$O.FLEET.C.interrupted' chunk
messages() { nats stream info OBJ_FLEET -j | jq .state.messages; }
before=$(messages)
prunes() { ends 0 ccm mesh publish FLEET --prune "$@"; }
prunes; [ "$(messages)" = "$before" ] || fail "a running upload is removed"

# Through this proxy, the server says that it is the year 2099.
cat >proxy.py <<'EOF'
import re, socket, threading
def copy(source, target):
    for line in source.makefile("rb"):
        target.sendall(re.sub(rb'"ts":"\d{4}', b'"ts":"2099', line))
listener = socket.create_server(("127.0.0.1", 4300))
while True:
    ends = listener.accept()[0], socket.create_connection(("127.0.0.1", 4222))
    for pair in ends, ends[::-1]:
        threading.Thread(target=copy, args=pair).start()
EOF
python3 proxy.py 2>/dev/null & listens 4300
echo '{"url": "nats://127.0.0.1:4300"}' >~/.config/nats/context/LATER.json
prunes --context LATER --noop; shows 'interrupted uploads would be removed: 1'
[ "$(messages)" = "$before" ] || fail "a dry run has removed something"
prunes --context LATER; shows 'interrupted uploads removed: 1'
[ "$(messages)" = $((before - 1)) ] || fail "$(messages) of $before messages are left"
prunes; shows 'a.yaml unchanged'

# The server gives each direct get to the bucket or to its mirror, at random.
quietly nats request '$JS.API.STREAM.CREATE.COPY' '{"name": "COPY", "mirror": {"name": "OBJ_FLEET"}, "max_msgs": 1, "allow_direct": true, "mirror_direct": true}'
mirror_answers() { nats request '$JS.API.DIRECT.GET.OBJ_FLEET' '{"last_by_subj": "$O.FLEET.M.*"}' 2>&1 | grep -qE 'Nats-Stream: COPY|Status: 404'; }
within 60 mirror_answers || fail "setup: the mirror does not answer"
for _ in $(seq 20); do
    prunes --context LATER --noop
    exits 1 grep interrupted out.txt || fail "chunks that are in use would be removed"
done

quietly nats stream rm -f COPY; quietly nats request '$O.FLEET.C.interrupted' chunk
echo '{"url": "nats://narrow:x@127.0.0.1:4300"}' >~/.config/nats/context/NARROW.json
prunes --context NARROW; shows 'WARN.*removing interrupted uploads.*Permissions Violation'
