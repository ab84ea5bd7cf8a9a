# With `confirm_within`, a revision gives the agent a second address, where nothing is published yet. A later one retires the agent.
# Right: both are confirmed.
# Tier: slow
. "$LIB/signed-fleet.sh"
server; offer one; publishes; agent 'confirm_within: 2m'
offer two "file: {name: $CONF/agent.yaml, ensure: present, content: '{manifests: [obj://FLEET/a.ccm, obj://FLEET/later.ccm], confirm_within: 2m}'}"
publishes; is_kept 2 "the new address"
offer three "file: {name: $CONF/agent.yaml, ensure: absent}"
publishes; is_kept 3 "the retirement"
[ ! -e $CONF/agent.yaml ] || fail "agent.yaml stays"
