# A board has the fixed address of its bundle. It boots with the name of its image, and the cached bundle sets its own.
# Right: it is not taken for a clone. It gets its name back, and then the next revision.
# Tier: slow
. "$LIB/signed-fleet.sh"
brings() { offer "$1" 'hostname: {name: a, persist: false}'; publishes; }
server; brings first
echo 'manifests: [obj://FLEET/a.ccm]' >$CONF/agent.yaml
is_named() { [ "$(hostname)" = a ]; }
for name in a buildroot OpenWrt; do
    hostname $name
    ccm agent 2>>agent.log & agent=$!
    within 30 is_named || fail "$name stays: $(tail -n 1 agent.log)"
    brings $name
    within 30 grep -qsx $name /srv/revision || fail "$name gets no revision: $(tail -n 1 agent.log)"
    kill $agent; wait $agent
done
