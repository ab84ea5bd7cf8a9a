# An agent behind 64 kbit/s and 600 ms fetches a site of 5.2 MB, which takes more than ten minutes.
# Right: it arrives with one download.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/slow-line.sh"
distant_web; noise app 5200000
manifest manifest.yaml <<<'- file: [/srv/app: {ensure: present, source: app}]'
tar czf www/site.tgz manifest.yaml app
echo "manifests: ['$WEB/site.tgz']" >agent.yaml
has_ended() { sleep 2; [ -e /srv/app ] || grep -q 'Could not fetch' agent.log; }
agent() { at_board ccm agent --config agent.yaml 2>agent.log & within 850 has_ended; }
far 600; slow 64; carries 5200000 agent
cmp -s app /srv/app || fail "not applied: $(tail -3 agent.log)"
