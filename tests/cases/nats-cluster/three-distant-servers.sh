# A machine behind a satellite lists three NATS servers. Each greets after three seconds.
# Right: it connects, as it does with one server in the list.
# Tier: slow
. "$LIB/nats-server.sh"
need nats python3
server
manifest <<<'- file: [/srv/done: {ensure: present, content: a}]'
quietly nats --context CCM object add FLEET; quietly nats --context CCM object put FLEET m.yaml
for port in 4301 4302 4303; do python3 "$DATA/late-server.py" $port 3 0 2>$port.log & listens $port; done
echo '{"url": "127.0.0.1:4301,127.0.0.1:4302,127.0.0.1:4303"}' >~/.config/nats/context/CCM.json
# A stall of this machine can outlast the limits of a login, and only causes another run.
within 30 ccm apply obj://FLEET/m.yaml >out.txt 2>&1 || fail "$(cat out.txt)"
has_text /srv/done a
