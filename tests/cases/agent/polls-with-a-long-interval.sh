# An agent repairs drift once a day, and has no setting for its polls.
# Right: it still finds a new manifest at its next poll.
# Tier: system
. "$LIB/downloads.sh"
web; manifest www/m.yaml <<<'- file: [/srv/a: {ensure: present, content: one}]'
printf '%s\n' "manifests: ['$WEB/m.yaml']" 'interval: 24h' >agent.yaml
ccm agent --config agent.yaml >agent.log 2>&1 &
within 30 test -e /srv/a || fail "not applied: $(head -1 agent.log)"
sed -i s/one/three/ www/m.yaml
within 70 grep -q three /srv/a || fail "the change is not found"
