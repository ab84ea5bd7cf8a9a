# An agent on a metered line is to ask its web server once an hour.
# Right: after its first run, it sends nothing.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/traffic.sh"
web; manifest www/m.yaml <<<'- file: [/srv/a: {ensure: present, content: one}]'
printf '%s\n' "manifests: ['$WEB/m.yaml']" 'interval: 24h' 'poll_interval: 1h' >agent.yaml
ccm agent --config agent.yaml >agent.log 2>&1 & agent=$!
within 30 test -e /srv/a || fail "not applied: $(head -1 agent.log)"
sleep 5; metered sleep 45
[ "$used" = 0 ] || fail "the agent has used $used bytes"
kill $agent || fail "the agent has ended"
