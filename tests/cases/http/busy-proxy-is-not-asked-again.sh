# The proxy answers the first CONNECT with 503, or hangs up, as it does while it or the server restarts.
# Right: ccm asks again, as after a 503 of the server. It does not ask again after a refusal.
. "$LIB/raw-server.sh"
need openssl; seq 1000 >whole
quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem \
    -subj /CN=files -addext subjectAltName=DNS:files.test
# The proxy itself answers as files.test, unless the file `first` has another answer.
raw_server <<'END'
import contextlib, os, ssl
if os.path.exists('first'):
    answer = open('first', 'rb').read(); os.remove('first'); peer.sendall(answer)
else:
    peer.sendall(b'HTTP/1.1 200 OK\r\n\r\n')
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER); tls.load_cert_chain('cert.pem', 'key.pem')
    with tls.wrap_socket(peer, server_side=True) as tunnel:
        read_head(tunnel)
        tunnel.sendall(b'HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n' + open('whole', 'rb').read())
        with contextlib.suppress(OSError): tunnel.unwrap().close()
END
manifest <<<"- file: [/srv/list: {source: 'https://files.test/list'}]"
export HTTPS_PROXY=$RAW SSL_CERT_FILE=$PWD/cert.pem
for answer in 'HTTP/1.1 503 Service Unavailable\r\n\r\n' 'HTTP/1.1 429 Too Many Requests\r\n\r\n' ''; do
    printf "$answer" >first; applies; cmp -s whole /srv/list || fail "the file differs after '$answer'"; rm /srv/list
done
for status in 403 407; do printf 'HTTP/1.1 %s No\r\n\r\n' $status >first; refuses 4 "responded $status"; done
