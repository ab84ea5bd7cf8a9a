# A signed revision brings a firewall that keeps old connections and drops new ones to the NATS server.
# Right: the agent goes back, says so, keeps applying the older bundle, and takes the next revision.
# Tier: slow
. "$LIB/timer.sh"
. "$LIB/mesh.sh"
need nft curl
nft list ruleset >/dev/null 2>&1 || { echo "needs a kernel with nftables"; exit 77; }
server; mkdir site
hostname gw
{ nats object add FLEET; nats kv add FLEET_STATUS; ccm bundle keygen -s fleet.key -p /etc/choria/ccm/keys/fleet.pub; } >/dev/null
bundle() { manifest site/manifest.yaml <<EOF
- file: {name: /srv/rules, ensure: present, content: "# $1\nflush ruleset\ntable ip f { chain in { type filter hook input priority 0; tcp dport $2 tcp flags syn drop; }; }\n"}
- exec: {name: load, provider: shell, command: "nft -f /srv/rules && head -1 /srv/rules | cut -c3- >>/case/log", refreshonly: true, subscribe: ["file#/srv/rules"]}
EOF
    ccm bundle create site -o gw.ccm --key fleet.key --counter $1 >/dev/null || fail "set-up: bundle"
}
publish() { bundle "$@"; nats object put FLEET gw.ccm -f >/dev/null || fail "not stored"; digest=$(sha256sum <gw.ccm | cut -c1-64); }
is() { [ "$(xargs <log)" = "$1" ]; }
reaches() { within 25 is "$1" || fail "revisions in effect: $(xargs <log), expected $1: $(tail -2 agent.log)"; }
has() { nats kv get FLEET_STATUS gw --raw >report 2>&1 || return 1; for text; do grep -q "$text" report || return 1; done; }
reports() { within 25 has "$@" || fail "expected $*, found $(cat report)"; }
printf 'manifests: [obj://FLEET/gw.ccm]\nconfirm_within: 12s\nreport: kv://FLEET_STATUS\nmonitor_port: 9100\n' >/etc/choria/ccm/agent.yaml
hold_timers 2
: >log; publish 1 23; good=$digest
ccm agent 2>agent.log & agent=$!
reaches "1"; reports '"state":"good"'

publish 2 4222; reaches "1 2 1"
reports '"state":"undone"' "\"seen\":\"$digest" "\"applied\":\"$good"
ccm agent status | grep -q 'Undone: .*did not answer' || fail "the status does not say so: $(ccm agent status)"
curl -s http://127.0.0.1:9100/metrics >metrics
grep -q 'state="undone"} 1' metrics && grep -q 'undone_total{.*} 1' metrics || fail "no metric says so"

# The older bundle still repairs the machine, also after a restart. Its version is not accepted again.
kill $agent; wait $agent; echo '# by hand' >/srv/rules; ccm agent 2>agent.log &
reaches "1 2 1 1"; ends 4 ccm agent run
touch mark; sleep 0.1; ccm agent run >out.txt; grep -q 'State: undone' out.txt && is "1 2 1 1" || fail "applied again: $(cat out.txt)"
written=$(find /var/lib/ccm -cnewer mark); [ -z "$written" ] || fail "written: $written"
bundle 1 23; exits 1 ccm apply gw.ccm 2>out.txt && grep -q 'older than version 2' out.txt || fail "the undo has lowered the version"

publish 3 24; reaches "1 2 1 1 3"; reports '"state":"good"' "\"applied\":\"$digest"
ccm history | tail -1 | grep -q kept || fail "the good revision is not kept: $(ccm history)"
