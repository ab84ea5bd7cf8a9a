# The traffic of a machine that is set up as in docs/fleet/setup.md, while nothing changes. README.md has the method.
. "$LIB/fleet-page.sh"
certificate
block 'text nats.conf' >nats.conf; block 'text server.conf' | sed '/^cluster/,$d' >server.conf
start_server server -a 127.0.0.1 -c server.conf
for user in admin fleet; do block "json $user" | sed 's|,tls://[^"]*||' >~/.config/nats/context/$user.json; done
cp ~/.config/nats/context/{admin,CCM}.json
for file in /etc/choria/ccm/{agent,policy}.yaml; do block "yaml $file" >$file; done
quietly ccm bundle keygen -s fleet.key -p /etc/choria/ccm/keys/fleet.pub
quietly ccm registration init
hostname gw; machines gw; runs true; publish --key fleet.key || fail "setup: $(cat out.txt)"

bytes() { awk '$1 == "lo:" { print $2 }' /proc/net/dev; }
# row LABEL TIMES COMMAND...: prints the traffic of a day in which the command runs that many times.
row() { local before; before=$(bytes); "${@:3}"; awk -v label="$1" -v day=$((($(bytes) - before) * $2)) 'BEGIN { printf "%-32s %5.1f MB a day\n", label, day / 1e6 }'; }
agent() { NATS_CONTEXT=fleet ccm agent 2>agent.log & agent=$!; }
stop() { kill "$agent"; wait "$agent" || fail "the agent exits $?"; }
from_cron() { applies --context fleet obj://FLEET/gw.ccm --registration-destination jetstream --report-to kv://FLEET_STATUS --no-report; }

agent; within 20 status || fail "not current: $(cat out.txt agent.log)"
row 'an agent' 96 sleep 900
stop
row 'cron, with a tiny bundle' 96 from_cron
sed -i s/choose-another/wrong/ ~/.config/nats/context/fleet.json
agent; within 20 grep -qi authorization agent.log || fail "the login is not refused: $(cat agent.log)"
# The first attempts follow each other more quickly.
sleep 240
row 'an agent whose login is refused' 144 sleep 600
stop
