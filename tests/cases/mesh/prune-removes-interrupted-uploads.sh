# An upload was interrupted, and has left chunks that belong to no object.
# Right: --prune keeps them while the upload may still be going on, and removes them later. The objects stay whole.
. "$LIB/mesh.sh"
need python3 jq
server; machines a; runs true; publish || fail "setup: $(cat out.txt)"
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
