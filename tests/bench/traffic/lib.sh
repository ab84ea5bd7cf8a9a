# The scripts of this folder measure the table of docs/fleet/slow-lines.md. ../README.md has the method.
. "$LIB/traffic.sh"
# monthly LABEL BYTES: prints the traffic of 30 days, from that of an hour.
monthly() { awk -v label="$1" -v hour="$2" 'BEGIN { printf "%-44s %6.1f MB a month\n", label, hour * 720 / 1e6 }'; }
# row LABEL TIMES COMMAND...: prints the traffic of a command that runs that many times an hour.
row() { metered "${@:3}"; monthly "$1" $((used * $2)); }
agent() { NATS_CONTEXT=fleet ccm agent 2>agent.log & agent=$!; }
stop() { kill "$agent"; wait "$agent" || fail "the agent exits $?"; }
hourly() { printf '%s\n' 'interval: 1h' 'poll_interval: 1h' >>/etc/choria/ccm/agent.yaml; }
# one_run: the agent fetches, applies and reports.
one_run() { ends 0 ccm agent run; sleep 2; }
# tutorial: a server and a machine as in docs/fleet/setup.md. It needs fleet-page.sh.
tutorial() {
    certificate
    block 'text nats.conf' >nats.conf; block 'text server.conf' | sed '/^cluster/,$d' >server.conf
    start_server server -a 127.0.0.1 -c server.conf
    for user in admin fleet; do block "json $user" | sed 's|,tls://[^"]*||' >~/.config/nats/context/$user.json; done
    cp ~/.config/nats/context/{admin,CCM}.json
    for file in /etc/choria/ccm/{agent,policy}.yaml; do block "yaml $file" >$file; done
    quietly ccm bundle keygen -s fleet.key -p /etc/choria/ccm/keys/fleet.pub
    quietly ccm registration init
    hostname gw; machines gw; runs true; publish --key fleet.key || fail "setup: $(cat out.txt)"
}
