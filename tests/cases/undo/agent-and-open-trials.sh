# An agent is restarted during its trial. Later an operator opens a trial, and a revision arrives.
# Right: the new agent confirms the first trial, and waits for the operator's without confirming it.
need busybox
mkdir -p www /etc/choria/ccm
ip addr add 192.0.2.1/32 dev lo
serve() { busybox httpd -f -p 192.0.2.1:8080 -h www & server=$!; }
serve; web=http://192.0.2.1:8080
is() { [ "$(xargs <log)" = "$1" ]; }
reaches() { within 25 is "$1" || fail "in effect: $(xargs <log), expected $1: $(tail -2 agent.log)"; }
shows() { ccm agent status 2>&1 | tee status.txt | grep -q "$1"; }
state() { within 25 shows "State: $1" || fail "the state is not $1: $(cat status.txt)"; }
: >log
publish() { manifest www/m.yaml <<EOF
- file: {name: /srv/step, ensure: present, content: "echo $1 >>/case/log; $2\n"}
- exec: {name: sh /srv/step, refreshonly: true, subscribe: ["file#/srv/step"]}
EOF
}
echo '- file: {name: /srv/first, ensure: present, content: x}' | manifest first.yaml
printf 'manifests: [%s, %s]\nconfirm_within: 12s\n' $PWD/first.yaml $web/m.yaml >/etc/choria/ccm/agent.yaml
publish 1 true; ccm agent 2>agent.log & agent=$!
reaches "1"; sleep 1; kill $agent; wait $agent
ccm history | grep -q trial || fail "set-up: no open trial: $(ccm history)"
ccm agent 2>agent.log &
ccm_runs() { ccm agent run >status.txt 2>&1; }
within 10 ccm_runs && is "1" && ! ccm history | grep -qE 'trial|undone' || fail "not confirmed: $(ccm history) $(cat status.txt)"

echo '- file: {name: /srv/by-hand, ensure: present, content: x}' | manifest
applies m.yaml --confirm-within 6s
publish 2 'test ! -e /srv/by-hand'; ccm agent run >status.txt || fail "the agent does not wait: $(cat status.txt)"
is "1 2" && [ ! -e /srv/by-hand ] || fail "in effect: $(xargs <log)"
