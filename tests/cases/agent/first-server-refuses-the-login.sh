# A board with a domain in its name uses TLS. Its first server refuses the login, and its second server restarts once.
# Right: it uses the second server, counts no fetch error, writes nothing while idle, and sees the next change before its interval.
# A publish that begins during the restart waits for the second server.
. "$LIB/signed-fleet.sh"
need curl openssl nft
hostname a.example.net
quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.pem -subj /CN=server -days 90 \
    -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1
# start PORT PASSWORD
start() {
    echo "authorization {users: [{user: board, password: $2}, {user: operator, password: $2}]}" >"$1.conf"
    server_on "$1" -c "$1.conf" --tls --tlscert tls.pem --tlskey tls.key
}
# context NAME USER
context() {
    echo "{\"url\": \"tls://127.0.0.1:4223,tls://127.0.0.1:4222\", \"ca\": \"/case/tls.pem\", \"user\": \"$2\", \"password\": \"old\"}" >~/.config/nats/context/"$1".json
}
start 4223 new; start 4222 old; context CCM board; context OPERATOR operator
offer one; publishes; agent 'monitor_port: 9100' 'interval: 1h'

state() { find /var/lib/ccm -printf '%p %i %T@ %C@\n' | sort; }
state >before.txt; ends 0 ccm agent run
state | diff before.txt - || fail "the idle agent has written"
curl -sf http://127.0.0.1:9100/metrics >metrics.txt || fail "no metrics"
exits 1 grep -E '^choria_ccm_agent_manifest_fetch_error_total.* [1-9]' metrics.txt || fail "a fetch error is counted"

# The port stays closed while the server starts, so that its start does not use up the time of the publish.
: >4223.log; kill $server; wait $server
quietly nft 'add table ip down; add chain ip down input { type filter hook input priority 0; }; add rule ip down input tcp dport 4222 reject with tcp reset'
start 4222 old
# A second refusal shows that the client has found both servers unusable, and tries again.
tries_again() { [ "$(grep -c "authentication error.*$1" 4223.log)" -ge 2 ]; }
within 60 tries_again board || fail "the agent gives up: $(tail -2 agent.log)"
offer two; publishes --context OPERATOR --wait 1h & publisher=$!
within 60 tries_again operator || fail "the publish gives up: $(tail -1 out.txt)"
quietly nft delete table ip down
wait $publisher || exit 1
has_text /srv/revision two
