# With `confirm_within`, revisions change the agent's own settings in ways that work.
# Right: each is confirmed, and later revisions arrive.
# Tier: system
. "$LIB/signed-fleet.sh"
server; offer one; publishes; agent 'confirm_within: 2m'
offer two "line: {name: checks, path: $CONF/agent.yaml, line: 'health_check_interval: 1m'}" \
    "file: {name: $CONF/policy.yaml, ensure: present, content: 'require_signature: true'}" 'hostname: {name: a.example.net}'
publishes; is_kept 2 "valid settings, and a domain"

cp $CONF/agent.yaml good.yaml; echo 'typo: 1' >>$CONF/agent.yaml
offer three; publishes; is_kept 3 "agent.yaml was already broken by hand"
cp good.yaml $CONF/agent.yaml

quietly ccm bundle keygen -s new.key -p new.pub
offer four "file: {name: $CONF/keys/fleet.pub, ensure: present, source: new.pub}"
publishes; is_kept 4 "the new key replaces the old key in one step"
mv new.key fleet.key

record a b; offer five 'hostname: {name: b}'
publishes; is_kept 5 "a new name that has a manifest"
kill -HUP $agent; record b
offer six; publishes --prune --wait 1h; has_text /srv/revision six
