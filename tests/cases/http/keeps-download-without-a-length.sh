# A server sends a file without a length, and closes the connection in the usual way: with HTTP/1.0, and with HTTP/1.1 and an entity tag.
# Right: both files are installed.
. "$LIB/raw-server.sh"
seq 1000 >whole
raw_server <<'END'
body = open('whole', 'rb').read()
if request.startswith(b'get /old '): peer.sendall(b'HTTP/1.0 200 OK\r\n\r\n' + body)
elif b'if-none-match' in request: peer.sendall(b'HTTP/1.1 304 Not Modified\r\n\r\n')
else: peer.sendall(b'HTTP/1.1 200 OK\r\nETag: "1"\r\nConnection: close\r\n\r\n' + body)
END
for name in old tagged; do
    manifest <<<"- file: [/srv/$name: {source: '$RAW/$name'}]"
    applies; cmp -s whole /srv/$name || fail "/srv/$name differs"; stable
done
