# Many agents of a signed fleet on this machine. The board NAME has its own host name, state and /opt/m, which is /case/NAME from outside.
. "$LIB/signed-fleet.sh"
need curl nsenter
declare -A ports agents
mkdir -p /opt/m /var/lib/ccm

# board NAME [LINE...]: writes its configuration, with these further lines, and starts its agent. $MANIFESTS replaces its list of manifests.
board() {
    ports[$1]=$((9100 + ${#ports[@]}))
    mkdir -p "$1"/{state,run}
    printf '%s\n' "manifests: [${MANIFESTS:-obj://FLEET/$1.ccm}]" 'report: kv://FLEET_STATUS' "monitor_port: ${ports[$1]}" "${@:2}" >"$1/agent.yaml"
    start "$1"
}
start() {
    unshare --uts --mount sh -ec "hostname $1; mount --bind $1 /opt/m; mount --bind $1/state /var/lib/ccm; mount --bind $1/run /run
        exec ccm agent --config /opt/m/agent.yaml" 2>>"$1.log" &
    agents[$1]=$!
}
stop() { kill "${agents[$1]}"; wait "${agents[$1]}"; }
on() { nsenter -t "${agents[$1]}" -m -u "${@:2}"; }
# asks NAME ARGUMENT...: `ccm agent` on that board.
asks() { on "$1" ccm agent "${@:2}" --config /opt/m/agent.yaml; }
# stands NAME PATTERN: whether `mesh status` says this of the board.
stands() { current; grep -qE "^$1 +$2" status.txt; }
# becomes NAME PATTERN: waits until it does.
becomes() { within 120 stands "$@" || fail "$1 is not $2: $(grep "^$1 " status.txt || cat status.txt)"; }
# measures NAME PATTERN: whether the board has such a metric.
measures() { curl -sf "http://127.0.0.1:${ports[$1]}/metrics" >metrics.txt && grep -qE "^choria_ccm_agent_manifest_$2" metrics.txt; }
# A resource that waits for as long as the board has the file `hang`.
HANGS="exec: {name: sync, provider: shell, command: 'while [ -e /opt/m/hang ]; do sleep 1; done'}"
