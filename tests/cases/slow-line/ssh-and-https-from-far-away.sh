# A board is 100 ms away, then 600 ms, and then also behind 64 kbit/s. It gets a trial over ssh, and downloads and checks a page over https.
# Right: the trial is confirmed, the file arrives, and the health checks pass.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/downloads.sh"
. "$LIB/slow-line.sh"
need systemctl openssl
target pi 2201; ends 0 ccm facts --host pi
quietly openssl req -x509 -newkey rsa:4096 -nodes -keyout web.key -out web.pem -subj /CN=web \
    -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:$SERVER
env --chdir=www openssl s_server -quiet -WWW -accept 443 -cert ../web.pem -key ../web.key >web.log 2>&1 &
listens 443; echo up >www/health
manifest download.yaml <<END
- file:
    - /srv/app:
        ensure: present
        source: https://$SERVER/app
        health_checks:
          - goss_rules:
              http: {"https://$SERVER/health": {status: 200, body: [up]}}
              addr: {"tcp://$SERVER:443": {reachable: true, timeout: 5000}}
END
uses_line() {
    echo "$1:"
    manifest <<<"- file: [/srv/line: {ensure: present, content: $1}]"
    timed applies --host pi --confirm-within 1m m.yaml; says 'is kept'
    has_text <(on pi cat /srv/line) "$1"
    noise www/app 200000
    timed ends 0 at_board env SSL_CERT_FILE=web.pem ccm apply download.yaml
    cmp -s www/app /srv/app || fail "wrong file"
}
far 100; uses_line mobile
far 600; uses_line satellite
slow 64; uses_line slow-satellite
