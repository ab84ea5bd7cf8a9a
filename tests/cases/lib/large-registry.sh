# A registry with many entries, and the context FAR, which reaches it over a slow link.
. "$LIB/nats-server.sh"
need python3 jq
server
quietly ccm registration init --max-age 1h
# fill.py COUNT [renew]: announces so many entries, once or again and again.
cat >fill.py <<'EOF'
import itertools, json, socket, sys, time
count, renew = int(sys.argv[1]), len(sys.argv) > 2
link = socket.create_connection(("127.0.0.1", 4222))
link.sendall(b'CONNECT {"verbose": false}\r\n')
for n in itertools.cycle(range(count)) if renew else range(count):
    address = f"10.0.{n // 250}.{n % 250 + 1}"
    body = json.dumps(dict(cluster="c", service="web", protocol="http", address=address, port=80, priority=100))
    link.sendall(f"PUB choria.ccm.registration.v1.c.http.web.{address.replace('.', '_')}.1 {len(body)}\r\n{body}\r\n".encode())
    if renew or n % 100 == 0: time.sleep(0.005)
link.sendall(b"PING\r\n")
next(line for line in link.makefile("rb") if line.startswith(b"PONG"))
EOF
has_entries() { [ "$(ccm registration query --json | jq length)" = "$1" ]; }
fill() { python3 fill.py "$1"; within 10 has_entries "$1" || fail "setup: the registry is not full"; }

# Port 5000 leads to the server, with 50 ms in each direction.
python3 - 2>/dev/null <<'EOF' &
import asyncio
async def copy(source, sink):
    while data := await source.read(65536): asyncio.get_running_loop().call_later(0.05, sink.write, data)
async def client(reader, writer):
    far_reader, far_writer = await asyncio.open_connection("127.0.0.1", 4222)
    await asyncio.gather(copy(reader, far_writer), copy(far_reader, writer))
async def main(): await (await asyncio.start_server(client, "127.0.0.1", 5000)).serve_forever()
asyncio.run(main())
EOF
listens 5000
echo '{"url": "nats://127.0.0.1:5000"}' >~/.config/nats/context/FAR.json
