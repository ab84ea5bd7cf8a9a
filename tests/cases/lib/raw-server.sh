# A server whose answers a case writes byte by byte.
RAW=http://127.0.0.1:8098

# raw_server <<EOF: runs this Python for each request to $RAW. It has the socket `peer`, and the head of the `request` in lower case.
# `read_head(SOCKET)` reads a further head.
raw_server() {
    need python3; cat >answer.py
    python3 - 2>server.txt <<'END' &
import socket
def read_head(peer):
    text = b''
    while not text.endswith(b'\r\n\r\n'): text += peer.recv(1) or b'\r\n\r\n'
    return text.lower()
server = socket.create_server(('127.0.0.1', 8098))
open('listens', 'w').close()
while True:
    with server.accept()[0] as peer:
        request = read_head(peer)
        exec(open('answer.py').read())
END
    within 20 test -e listens || fail "setup: no server"
}
