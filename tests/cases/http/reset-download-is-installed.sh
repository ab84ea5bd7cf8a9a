# A server sends a file without a length, as a CGI program does. The first connection is reset in the middle: plain, with TLS, and behind a proxy.
# Right: ccm asks again, and installs the whole file. A close without the last message of TLS is an end. Half a manifest is never applied.
# Tier: slow
need openssl python3; RAW=http://127.0.0.1:8098; seq 1000 >whole
quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem \
    -subj /CN=files -addext subjectAltName=DNS:files.test,IP:127.0.0.1
export SSL_CERT_FILE=$PWD/cert.pem
# The server is its own proxy, and speaks TLS to a client that begins with it.
python3 - 2>server.txt <<'END' &
import os, socket, ssl, struct, time
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER); tls.load_cert_chain('cert.pem', 'key.pem')
server = socket.create_server(('127.0.0.1', 8098))
def accept(peer):
    if peer.recv(1, socket.MSG_PEEK) == b'\x16': peer = tls.wrap_socket(peer, server_side=True)
    head = b''
    while not head.endswith(b'\r\n\r\n'): head += peer.recv(1) or b'\r\n\r\n'
    if not head.startswith(b'CONNECT'): return peer
    peer.sendall(b'HTTP/1.1 200 OK\r\n\r\n')
    return accept(peer)
open('listens', 'w').close()
while True:
    with accept(server.accept()[0]) as peer:
        body, cuts = open('whole', 'rb').read(), os.path.exists('length')
        peer.sendall(b'HTTP/1.1 200 OK\r\nETag: "1"\r\nConnection: close\r\n\r\n' + body[:int(open('length').read()) if cuts else None])
        if cuts:
            os.remove('length'); time.sleep(0.5); peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
END
within 20 test -e listens || fail "setup: no server"
arrives() {
    rm -f /srv/list; echo 20 >length; manifest <<<"- file: [/srv/list: {source: '$1/list'}]"
    applies; cmp -s whole /srv/list || fail "exit 0 with $(wc -c </srv/list) of $(wc -c <whole) bytes from $1"
}
arrives $RAW; arrives https://127.0.0.1:8098
HTTPS_PROXY=$RAW arrives https://files.test; http_proxy=$RAW arrives http://files.test

manifest whole <<<'- file: [/srv/one: {content: one}]'; wc -c <whole >length; echo '    - file: [/srv/two: {content: two}]' >>whole
applies $RAW/site.yaml; has_text /srv/two two
