# A board without a clock gets its revisions from NATS over TLS. After a power cut it checks certificates against /var/lib/ccm/time.
# Right: that file has the start date of the server's certificate. If an earlier release has stored a time that is years ahead, the error names the file.
. "$LIB/signed-fleet.sh"
need openssl
quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.pem -subj /CN=server -days 90 \
    -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1
start=$(date +%s -d "$(openssl x509 -in tls.pem -noout -startdate | cut -d= -f2)")
server_on 4222 --tls --tlscert tls.pem --tlskey tls.key
echo '{"url": "tls://127.0.0.1:4222", "ca": "/case/tls.pem"}' >~/.config/nats/context/CCM.json
offer one; publishes; agent 'interval: 1h'
has_text /var/lib/ccm/time "$start"

date +%s -d '10 years' >/var/lib/ccm/time
ends 1 ccm mesh status FLEET
grep -qF 'remove the file `time`' out.txt || fail "no advice: $(<out.txt)"
rm /var/lib/ccm/time
offer two; publishes --wait 1h
has_text /srv/revision two; has_text /var/lib/ccm/time "$start"
