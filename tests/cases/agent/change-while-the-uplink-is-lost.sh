# An agent is connected to a leaf node. A revision is published while the leaf has lost its uplink.
# Right: the agent applies it about a minute later, long before the interval.
# Tier: system
. "$LIB/nats-server.sh"
need nats
mkdir -p /etc/choria/ccm
echo '{"url": "nats://127.0.0.1:4223", "jetstream_domain": "hub"}' >~/.config/nats/context/CCM.json
hub() {
    printf 'listen: 127.0.0.1:4222\njetstream {store_dir: store, domain: hub}\nleafnodes {listen: "127.0.0.1:%s"}\n' $1 >hub.conf
    start_server hub -c hub.conf; hub=$server
}
publish() {
    echo "- file: {name: /srv/motd, ensure: present, content: $1}" | manifest
    nats -s 127.0.0.1:4222 object put SITE m.yaml -f >/dev/null || fail "set-up: not stored"
}
hub 7422; nats -s 127.0.0.1:4222 object add SITE >/dev/null; publish one
printf 'listen: 127.0.0.1:4223\nleafnodes {remotes: [{url: "nats://127.0.0.1:7422"}]}\n' >leaf.conf
start_server leaf -c leaf.conf --trace
printf 'interval: 1h\nmanifests: [obj://SITE/m.yaml]\n' >/etc/choria/ccm/agent.yaml
ccm agent 2>agent.log &
within 15 test -e /srv/motd || fail "set-up: nothing applied"
within 15 grep -qF '[SUB $O.SITE.M.' leaf.log || fail "set-up: the agent does not watch"
ends 0 ccm agent run
kill $hub; wait $hub; hub 7423; publish two
kill $hub; wait $hub; hub 7422
within 80 grep -q two /srv/motd || fail "the change waits for the interval"
