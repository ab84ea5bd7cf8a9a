# An agent with trials is behind 64 kbit/s and 600 ms, and its published site has 1.2 MB. The server has its default settings.
# Right: the site arrives once, and the trial is confirmed.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/nats-server.sh"
. "$LIB/slow-line.sh"
need nats systemctl
distant_nats; hostname gw; noise app 1200000
manifest gw.yaml <<<'- file: [/srv/app: {ensure: present, source: app}]'
echo 'machines: {gw: {manifest: gw.yaml}}' >mesh.yaml
mkdir -p /etc/choria/ccm/keys
quietly ccm bundle keygen -s /root/key -p /etc/choria/ccm/keys/fleet.pub
quietly ccm mesh publish FLEET --key /root/key
printf '%s\n' 'manifests: [obj://FLEET/gw.ccm]' 'report: kv://FLEET_STATUS' 'confirm_within: 2m' >agent.yaml
is_kept() { sleep 2; ccm history | grep -q ' kept '; }
agent() {
    at_board ccm agent --config agent.yaml 2>agent.log &
    within 300 is_kept || fail "not confirmed: $(tail -3 agent.log)"
}
far 600; slow 64; carries 1200000 agent
cmp -s app /srv/app || fail "wrong file"
