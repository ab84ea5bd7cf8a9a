# A file comes over https, through a proxy that connects at once.
# Right: the file is installed.
. "$LIB/raw-server.sh"
need openssl; seq 1000 >whole
quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem \
    -subj /CN=files -addext subjectAltName=DNS:files.test
# The proxy itself answers as files.test.
raw_server <<'END'
import contextlib, ssl
assert request.startswith(b'connect files.test:443 ')
peer.sendall(b'HTTP/1.1 200 OK\r\n\r\n')
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER); tls.load_cert_chain('cert.pem', 'key.pem')
with tls.wrap_socket(peer, server_side=True) as tunnel:
    read_head(tunnel)
    tunnel.sendall(b'HTTP/1.1 200 OK\r\nETag: "1"\r\nConnection: close\r\n\r\n' + open('whole', 'rb').read())
    with contextlib.suppress(OSError): tunnel.unwrap().close()
END
manifest <<<"- file: [/srv/list: {source: 'https://files.test/list'}]"
HTTPS_PROXY=$RAW SSL_CERT_FILE=$PWD/cert.pem applies; cmp -s whole /srv/list || fail "the file differs"
