# A health check asks a small server, which answers without a length and closes without reading the request.
# Right: the check passes, although the connection ends with a reset.
need python3
cat >server.py <<'END'
import socket, time
server = socket.create_server(("127.0.0.1", 8001))
while True:
    client, _ = server.accept()
    if not client.recv(1):
        continue
    client.sendall(b"HTTP/1.0 200 OK\r\n\r\nalive\n")
    time.sleep(0.1)
    client.close()
END
python3 server.py & listens 8001
manifest <<'END'
- file: {name: /srv/x, content: x, health_checks: [goss_rules: {http: {"http://127.0.0.1:8001/": {status: 200}}}]}
END
applies
