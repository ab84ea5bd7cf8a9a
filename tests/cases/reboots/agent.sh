# An agent's reboot is cancelled, and a new revision follows. Then a guard always wants a reboot.
# Right: the agent waits with a reason that 0.6.0 can read, takes revisions, and stops after three reboots until the next revision.
# Tier: system
. "$LIB/mesh.sh"
. "$LIB/boots.sh"
need ccm-0.6.0
server; hostname pi; machines pi; program reboot
offer() { { echo resources:; cat; } >modules/m/module.yaml; publish || fail "setup: $(cat out.txt)"; }
says() { "${2:-ccm}" mesh status FLEET >status.txt 2>&1; grep -qE "$1" status.txt; }
reaches() { within 30 "$@" || fail "not $*: $(cat status.txt; tail -n 3 agent.log)"; }
start() { ccm agent 2>>agent.log & agent=$!; }
restart() { kill $agent; wait $agent; boot; start; }
printf '%s\n' 'manifests: [obj://FLEET/pi]' 'report: kv://FLEET_STATUS' >/etc/choria/ccm/agent.yaml

offer < <(board one); start
reaches has_calls reboot 1; reaches says 'pending.*waits for a reboot' ccm-0.6.0
offer < <(board two); reaches grep -q two /srv/config; reaches says 'pending.*waits for a reboot'
calls reboot 1; quietly test ! -e /srv/later
ends 0 ccm agent status; shows 'State: waiting'
manifest <<<'- file: [/srv/other: {ensure: present}]'; ends 0 ccm-0.6.0 apply m.yaml
exits 1 grep -i 'pending' out.txt || fail "0.6.0 objects to the record"
restart; reaches says 'pi +current'; has_text /srv/later two

offer <<<"$ALWAYS"
for count in 2 3 4; do reaches has_calls reboot $count; restart; done
reaches says 'failed.*3 reboots in a row'; calls reboot 4
offer <<<"${ALWAYS/device/other-device}"; reaches has_calls reboot 5

kill $agent; wait $agent; nats kv del -f FLEET_STATUS pi
program reboot 'HOME=/root '"$(type -P nats)"' --context CCM kv get --raw FLEET_STATUS pi >/opt/report'
manifest <<<"$ALWAYS"; ends 8 ccm apply --report-to kv://FLEET_STATUS m.yaml
quietly grep '"state":"waiting"' /opt/report
