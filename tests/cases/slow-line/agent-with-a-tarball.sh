# An agent behind 64 kbit/s and 600 ms fetches a tarball of 1.2 MB, which takes longer than several polls.
# Right: the tarball arrives once.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/slow-line.sh"
distant_web; noise app 1200000
manifest manifest.yaml <<<'- file: [/srv/app: {ensure: present, source: app}]'
tar czf www/site.tgz manifest.yaml app
echo "manifests: ['$WEB/site.tgz']" >agent.yaml
agent() {
    at_board ccm agent --config agent.yaml 2>agent.log &
    within 200 test -e /srv/app || fail "not applied: $(tail -3 agent.log)"
}
far 600; slow 64; carries 1200000 agent
cmp -s app /srv/app || fail "wrong file"
