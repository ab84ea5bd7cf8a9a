# The traffic of an agent and of cron, with nginx.
. "$DATA/lib.sh"
need nginx openssl
# issue NAME BITS IS_AUTHORITY [FLAG...]: a certificate with an RSA key.
issue() { quietly openssl req -x509 -newkey "rsa:$2" -nodes -keyout "$1.key" -out "$1.pem" -subj "/C=US/O=Example/CN=$1" -addext "basicConstraints=CA:$3" "${@:4}"; }
# filler BYTES: stands for the policies, addresses and timestamps in a public certificate.
filler() { echo "nsComment=$(openssl rand -hex $(($1 / 2)))"; }
issue root 4096 TRUE
issue cross 4096 TRUE -CA root.pem -CAkey root.key -addext "$(filler 150)"
issue issuer 2048 TRUE -CA cross.pem -CAkey cross.key -addext "$(filler 150)"
issue server 2048 FALSE -CA issuer.pem -CAkey issuer.key -addext "$(filler 450)" -addext subjectAltName=IP:127.0.0.1
cat {server,issuer,cross}.pem >chain.pem; export SSL_CERT_FILE=/case/root.pem
echo "the chain has $(grep -ve ----- chain.pem | base64 -d | wc -c) bytes"
cat >nginx.conf <<'END'
events {}
http { server {
    listen 127.0.0.1:80; listen 127.0.0.1:443 ssl; root /case/www; access_log /case/access.log;
    ssl_protocols TLSv1.3; ssl_certificate chain.pem; ssl_certificate_key server.key;
} }
END
mkdir -p www /etc/choria/ccm; quietly nginx -c /case/nginx.conf
manifest www/m.yaml <<<'- file: [/srv/a: {ensure: present, content: one}]'
start() { rm /srv/a; agent; within 30 test -e /srv/a || fail "not applied: $(cat agent.log)"; sleep 15; }

for scheme in https http; do
    row "$scheme, cron every hour" 1 applies $scheme://127.0.0.1/m.yaml
    echo "manifests: ['$scheme://127.0.0.1/m.yaml']" >/etc/choria/ccm/agent.yaml
    start; : >access.log
    row "$scheme, an agent" 12 sleep 300; stop
    polls=$(wc -l <access.log); echo "$polls polls of $((used / polls)) bytes"
    hourly; start
    metered sleep 60; [ "$used" = 0 ] || fail "an hourly agent uses $used bytes between its runs"
    row "$scheme, an hourly agent" 1 one_run; stop
    [ $((used * 720)) -lt 10000000 ] || fail "an hourly agent misses its goal of 10 MB"
done
