# The first of two servers accepts connections, but never answers. The agent has external data, and short trials.
# Right: the trial waits for that server only once, and keeps a good revision.
# Tier: slow
. "$LIB/signed-fleet.sh"
need python3
python3 -c 'import signal, socket; s = socket.create_server(("127.0.0.1", 4223), backlog=999); open("listens", "w"); signal.pause()' &
within 60 test -e listens || fail "setup: no listener"
server_on 4222
quietly nats kv add DATA; quietly nats kv put DATA d.yaml 'data: {a: 1}'
offer one; publishes
echo '{"url": "nats://127.0.0.1:4223,nats://127.0.0.1:4222"}' >~/.config/nats/context/CCM.json
printf '%s\n' 'manifests: ["obj://FLEET/a.ccm"]' 'external_data_url: kv://DATA/d.yaml' 'confirm_within: 30s' >$CONF/agent.yaml
echo 'unsigned_data: allow' >$CONF/policy.yaml
ccm agent 2>agent.log &
is_kept 1 "a good revision is undone"
has_text /srv/revision one
