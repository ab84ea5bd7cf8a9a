# An agent and a run from cron report to a bucket, while revisions are good, broken and failing.
# Right: each report has the state of the newest revision and no secret; a lost server fails no run.
# Tier: slow
. "$LIB/mesh.sh"
server
need curl
hostname gw.example.net
{ nats object add FLEET; nats kv add FLEET_STATUS; } >/dev/null
publish() { nats object put FLEET gw -f >/dev/null; digest=$(sha256sum <gw | cut -c1-64); }
has() { nats kv get FLEET_STATUS ${key:-gw} --raw >report 2>&1 || return 1; for text; do grep -q "$text" report || return 1; done; }
reports() { within 10 has "$@" || fail "expected $*, found $(cat report)"; }
echo '- file: {name: /srv/motd, ensure: present, content: one}' | manifest gw; publish; good=$digest
cat >/etc/choria/ccm/agent.yaml <<'EOF'
manifests: ["obj://FLEET/{{ Facts.host.info.hostname }}"]
report: kv://FLEET_STATUS
monitor_port: 9100
EOF
ccm agent 2>agent.log &
reports '"state":"good"' "\"seen\":\"$good" "\"applied\":\"$good" '"changed":1' '"interval":300'
ccm agent status --exit-code >/dev/null || fail "a good status fails"
curl -s http://127.0.0.1:9100/metrics >metrics
for line in 'state="good"} 1' 'state="failed"} 0' "revision=\"$good\"} 1" 'last_success_timestamp_seconds{.*} [1-9]'; do
    grep -q "$line" metrics || fail "no metric with $line"
done
echo 'ccm: [' >gw; publish
reports '"state":"refused"' "\"seen\":\"$digest" "\"applied\":\"$good"
ccm agent status --exit-code >/dev/null; [ $? = 4 ] || fail "a refusal does not fail the status"
curl -s http://127.0.0.1:9100/metrics | grep -q 'state="failed"} 1' || fail "no metric shows the refusal"
echo '- exec: {name: x, comand: x}' | manifest gw; publish
reports '"state":"refused"' "\"seen\":\"$digest" "\"applied\":\"$good" 'did you mean command'
echo '- exec: {name: job, command: "/bin/ls /no/http://me:hunter2@host/"}' | manifest gw; publish
reports '"state":"failed"' "\"applied\":\"$digest" '"failed":1' 'exec#job'
! grep -q hunter2 report || fail "the report has a password"
ccm agent pause new modem >/dev/null; reports '"state":"paused"' '"reason":"new modem"'

key=cron
echo '- file: {name: /srv/cron, ensure: present, content: one}' | manifest
applies m.yaml --node cron --report-to kv://FLEET_STATUS
reports '"state":"good"' "\"applied\":\"$(sha256sum <m.yaml | cut -c1-64)"
ends 4 ccm apply gw --node cron --report-to kv://FLEET_STATUS; reports '"state":"failed"' 'exec#job'
ends 1 ccm apply obj://FLEET/none --node cron --report-to kv://FLEET_STATUS; reports '"state":"failed"' 'not found'
kill $server; wait $server
applies m.yaml --report-to kv://FLEET_STATUS
grep -q 'cannot report the status' out.txt || fail "no warning without a server"
