# An agent tries a revision whose guard always wants a reboot.
# Right: after three reboots the revision is undone, and a further boot does not start the loop again.
# Tier: system
. "$LIB/agent-revisions.sh"
. "$LIB/boots.sh"
need busybox systemctl
start() { ccm agent 2>>agent.log & agent=$!; }
restart() { kill $agent; wait $agent; boot; start; }
printf '%s\n' "manifests: [$web/m.yaml]" 'confirm_within: 10m' >/etc/choria/ccm/agent.yaml
program reboot; manifest www/m.yaml <<<'- file: [/srv/config: {ensure: present, content: old}]'
start; state good

printf '%s\n' '- file: [/srv/config: {ensure: present, content: new}]' "$ALWAYS" | manifest www/m.yaml
touch -d tomorrow www/m.yaml; ends 4 ccm agent run
for count in 1 2 3; do within 30 has_calls reboot $count || fail "no reboot $count: $(tail -n 3 agent.log)"; restart; done
state undone; quietly shows '3 reboots in a row'
restart; state undone; within 30 grep -q old /srv/config || fail "the old revision is not back"
calls reboot 3
