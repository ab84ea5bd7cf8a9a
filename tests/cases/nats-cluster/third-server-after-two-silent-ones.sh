# Two of three NATS servers accept a connection and say nothing.
# Right: the run gives up on each of them, and uses the third.
# Tier: slow
. "$LIB/nats-server.sh"
need nats python3
server
manifest <<<'- file: [/srv/done: {ensure: present, content: a}]'
quietly nats --context CCM object add FLEET; quietly nats --context CCM object put FLEET m.yaml
for port in 4301 4302; do
    python3 "$DATA/silent-server.py" $port >$port.txt &
    within 30 grep -qs listening $port.txt || fail "setup: no server on port $port"
done
echo '{"url": "nats://127.0.0.1:4301,nats://127.0.0.1:4302,nats://127.0.0.1:4222"}' >~/.config/nats/context/CCM.json
applies obj://FLEET/m.yaml; has_text /srv/done a
grep -q accepted 4301.txt && grep -q accepted 4302.txt || fail "setup: a silent server was not tried"
