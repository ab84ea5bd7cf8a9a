# The first run of an agent fails, because something that it needs is not there yet.
# Right: it is repeated long before the interval.
# Tier: slow
mkdir -p /etc/choria/ccm
echo '- exec: {name: /bin/cp /srv/late /srv/copy}' | manifest
printf 'interval: 1h\nmanifests: [%s]\n' $PWD/m.yaml >/etc/choria/ccm/agent.yaml
ccm agent 2>agent.log &
within 5 grep -q 'failed=1' agent.log || fail "set-up: the run does not fail"
touch /srv/late
within 20 test -e /srv/copy || fail "the run is not repeated"
