# A machine on a mobile line applies an object from a NATS server with TLS. A round trip takes 250 ms.
# Right: it connects.
# Tier: slow
. "$LIB/nats-server.sh"
need nats python3 openssl
quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.pem -subj /CN=server \
    -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1
echo 'tls: {cert_file: tls.pem, key_file: tls.key, timeout: 120}' >server.conf; server_on 4222 -c server.conf
manifest <<<'- file: [/srv/done: {ensure: present, content: a}]'
quietly nats --tlsca tls.pem -s 127.0.0.1 object add FLEET; quietly nats --tlsca tls.pem -s 127.0.0.1 object put FLEET m.yaml
python3 "$DATA/late-server.py" 4300 0 0.25 2>relay.log & listens 4300
echo '{"url": "tls://127.0.0.1:4300", "ca": "/case/tls.pem"}' >~/.config/nats/context/CCM.json
# A stall of this machine can outlast the limits of a login, and only causes another run.
within 30 ccm apply obj://FLEET/m.yaml >out.txt 2>&1 || fail "$(cat out.txt)"
has_text /srv/done a
