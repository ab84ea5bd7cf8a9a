# Work hangs on several boards, as on a dead network share: a later run, the first run, a health check, a trial, a second
# manifest, a fetch, a run that waits for a lock, and a run before a reload or a pause.
# Right: after three intervals, the fleet's status, the agent's status and the metrics say so. Nothing is ended, and all recover.
# Tier: system
. "$LIB/many-agents.sh"
need python3
# An agent that waits to reload reports only once more, so it comes first.
hanging=(reload later first check trial second fetch lock)
server; record "${hanging[@]}" paused hourly healthy; offer one "$HANGS"; publishes
mkdir first check second fetch www; touch first/hang
echo "- ${HANGS//hang/hang2}" | manifest second/local.yaml
echo "- file: {name: /opt/m/x, ensure: present, content: x, health_checks: [{command: sh /opt/m/check, timeout: 1h}]}" | manifest check/local.yaml
echo 'while [ -e /opt/m/hang2 ]; do sleep 1; done' >check/check
# This server sends a byte each second while its manifest must not arrive, so that no timeout ends the fetch.
echo '- file: {name: /opt/m/x, ensure: present, content: x}' | manifest www/m.yaml
python3 - 2>www.log <<'END' &
import http.server, os, time
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        while os.path.exists("fetch/hang2"):
            self.wfile.write(b"\n")
            time.sleep(1)
        self.wfile.write(open("www/m.yaml", "rb").read())
http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Handler).serve_forever()
END
listens 8080
for name in later first lock reload paused healthy; do board $name 'interval: 30s'; done
board trial 'interval: 30s' 'confirm_within: 1h'
board hourly 'interval: 1h'
MANIFESTS='obj://FLEET/second.ccm, /opt/m/local.yaml' board second 'interval: 30s'
MANIFESTS='obj://FLEET/check.ccm, /opt/m/local.yaml' board check 'interval: 30s' 'health_check_interval: 2s'
MANIFESTS='obj://FLEET/fetch.ccm, http://127.0.0.1:8080/m.yaml' board fetch 'interval: 30s'
for name in later check trial second fetch lock reload paused hourly healthy; do becomes $name current; done

runs_now() { asks "$1" status | grep -q 'Running: apply'; }
for name in hourly paused reload later; do
    touch $name/hang; asks $name run >/dev/null 2>&1 &
    within 30 runs_now $name || fail "setup: $name does not run"
done
kill -HUP "${agents[reload]}"; quietly asks paused pause repairs
touch {second,check,fetch}/hang2 trial/hang
offer two "$HANGS"; publishes --only trial
echo "- exec: {name: hold, provider: shell, command: 'while [ -e /opt/m/hang2 ]; do sleep 1; done'}" | manifest lock/hold.yaml
touch lock/hang2; on lock ccm apply /opt/m/hold.yaml >hold.txt 2>&1 &

for name in "${hanging[@]}"; do
    becomes "$name" 'pending .*running since 20'
    ends 4 asks "$name" status --exit-code; shows 'State: waiting'; shows 'Waiting: running since'
    measures "$name" 'state.*"waiting"} 1' || fail "the metrics of $name do not show it"
done
stands paused paused && stands hourly current && stands healthy current || fail "$(cat status.txt)"
ends 0 asks hourly status --exit-code

rm ./*/hang ./*/hang2; quietly asks paused resume
within 100 current || fail "$(cat status.txt)"
for name in "${hanging[@]}"; do within 30 asks "$name" status --exit-code >out.txt || fail "$name: $(cat out.txt)"; done
