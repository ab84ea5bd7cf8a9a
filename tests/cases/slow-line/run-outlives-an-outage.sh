# A board reads keys from a server that is 600 ms away. The server restarts in the middle of the run, and is away for one request.
# Right: only that request fails. The next one has the time to log in again.
# Tier: system
. "$LIB/nats-server.sh"
. "$LIB/slow-line.sh"
need nats
distant_nats; quietly nats --context CCM kv add A; quietly nats --context CCM kv put A key value
manifest <<'END'
- file: [/srv/before: {ensure: present, source: 'kv://A/key'}]
- exec: [stop: {provider: shell, command: 'touch /srv/stop; until [ -e /srv/stopped ]; do sleep 0.1; done'}]
- file: [/srv/during: {ensure: present, source: 'kv://A/key'}]
- exec: [start: {provider: shell, command: 'touch /srv/start; until [ -e /srv/started ]; do sleep 0.1; done'}]
- file: [/srv/after: {ensure: present, source: 'kv://A/key'}]
END
far 600; at_board ccm apply m.yaml >out.txt 2>&1 & run=$!
within 30 test -e /srv/stop || fail "setup: $(cat out.txt)"
kill $server; wait $server; touch /srv/stopped
within 30 test -e /srv/start || fail "no error: $(cat out.txt)"
start_server server -a $SERVER -js -sd store
# The client's random back-off lasts up to 12 seconds, and no event shows its end.
sleep 12; touch /srv/started
exits 4 wait $run && [ ! -e /srv/during ] || fail "setup: no outage"
has_text /srv/before value; has_text /srv/after value
