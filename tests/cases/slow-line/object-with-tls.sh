# A board behind 16 kbit/s fetches an object over TLS, where one record takes eight seconds.
# Right: the object arrives.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/nats-server.sh"
. "$LIB/slow-line.sh"
need nats openssl
quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.pem -subj /CN=server -days 90 \
    -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:$SERVER
{ grep ^write_deadline /checkout/docs/fleet/setup.md; echo 'tls {cert_file: tls.pem, key_file: tls.key, timeout: 10}'; } >server.conf
echo '{"url": "tls://127.0.0.1", "ca": "/case/tls.pem"}' >~/.config/nats/context/CCM.json
distant_nats -c server.conf; pulls; slow 16
noise app 200000; wants_object app --chunk-size 65536; timed installs app
