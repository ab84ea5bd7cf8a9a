# A fleet with signed bundles. This machine is both the operator's and the machine a.
. "$LIB/mesh-agents.sh"
CONF=/etc/choria/ccm
hostname a; record a
quietly ccm bundle keygen -s fleet.key -p $CONF/keys/fleet.pub

# publishes [FLAG...]: signs and publishes the record, which must succeed.
publishes() { ends 0 ccm mesh publish FLEET --key /case/fleet.key "$@"; }
is_current() { current; grep -q '^a  *current' status.txt; }
# agent [LINE...]: starts the agent of a with these further lines, and waits until it is current. Its process is $agent.
agent() {
    printf '%s\n' 'manifests: ["obj://FLEET/{{ Facts.host.info.hostname }}.ccm"]' 'report: kv://FLEET_STATUS' "$@" >$CONF/agent.yaml
    ccm agent 2>>agent.log & agent=$!
    within 100 is_current || fail "setup: $(cat status.txt; tail -3 agent.log)"
}
has_ended() { ccm history >history.txt && grep -qE "^$1 .* (kept|undone) " history.txt; }
# is_kept NUMBER ABOUT: waits for the end of that trial, which must be confirmed.
is_kept() { within 150 has_ended "$1" && grep -qE "^$1 .* kept " history.txt || fail "$2: $(tail -2 history.txt)"; }
