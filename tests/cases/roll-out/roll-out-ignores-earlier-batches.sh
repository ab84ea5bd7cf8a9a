# A revision makes a daemon die some seconds after its start. The first machine reports that while later batches still run.
# Right: the roll-out stops, and exits 1. The last machine does not get the revision.
# Evidence: https://github.com/nerves-hub/nerves_hub_web/issues/76
. "$LIB/mesh-agents.sh"
server; record a b c
echo '- file: {name: /opt/m/motd, ensure: present, content: hello}' | module
ccm mesh publish FLEET >/dev/null || fail "set-up: publish"
for name in a b c; do machine $name 'health_check_interval: 1s'; done
within 30 current || fail "set-up: $(head -1 status.txt)"
# The run of b lasts until the failure of a is in the bucket.
module <<EOF
- file:
    name: /opt/m/daemon.conf
    ensure: present
    content: new
    health_checks: [{command: "sh -c 'test ! -e /opt/m/crashed || exit 2'"}]
- exec: {name: slow, provider: shell, command: 'while [ \$(hostname) = b ] && [ ! -e /case/go ]; do sleep 0.2; done'}
EOF
ccm mesh publish FLEET --batch 1 --wait 4m >out.txt 2>&1 & publish=$!
within 40 test -e b/daemon.conf || fail "set-up: b has not got the revision"
touch a/crashed
has_failed() { current; grep -q '^a *failed' status.txt; }
within 30 has_failed || fail "set-up: a does not report its failure"
sleep 2; touch go; wait $publish; code=$?
[ $code = 1 ] && grep -q 'a failed: file#/opt/m/daemon.conf' out.txt && [ ! -e c/daemon.conf ] || fail "a has failed, but publish exits $code: $(tail -1 out.txt)"
