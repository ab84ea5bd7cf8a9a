# A manifest of 200 KB comes over a line of 64 kbit/s. One chunk takes 16 seconds.
# Right: it arrives, and is not taken for a server that has stopped answering.
# Tier: system
. "$LIB/nats-cluster.sh"
need python3
admin object add FLEET --replicas 3
echo '- file: {name: /srv/motd, ensure: present, content: one}' | manifest
yes '# a comment' | head -n 17000 >>m.yaml
admin object put FLEET m.yaml -f --no-progress
python3 - 2>/dev/null <<'EOF' &
import asyncio
async def copy(source, sink):
    while data := await source.read(800):
        sink.write(data)
        await asyncio.sleep(len(data) / 8000)
async def client(reader, writer):
    far_reader, far_writer = await asyncio.open_connection("127.0.0.1", 4221)
    await asyncio.gather(copy(reader, far_writer), copy(far_reader, writer))
async def main(): await (await asyncio.start_server(client, "127.0.0.1", 4229)).serve_forever()
asyncio.run(main())
EOF
listens 4229; context SLOW 9
ccm apply obj://FLEET/m.yaml --render --context SLOW >out.txt 2>&1 || fail "$(cat out.txt)"
grep -q resources: out.txt || fail "no manifest was printed"
