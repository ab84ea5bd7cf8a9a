# The agent, its worker and the watcher all die during a trial, as in a power cut.
# Right: the next agent undoes the revision, and does not apply it again.
need busybox pgrep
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
printf 'manifests: [%s]\nconfirm_within: 15s\n' $web/m.yaml >/etc/choria/ccm/agent.yaml
publish 1 true; ccm agent 2>agent.log & agent=$!
reaches "1"; state good
publish 2 true; kill -HUP $agent; reaches "1 2"
is_open() { ccm history | grep -q trial; }
within 4 is_open || fail "set-up: no trial"
worker=$(pgrep -P $agent); watcher=$(pgrep -P $worker) || fail "set-up: no watcher"
kill -KILL $agent $worker $watcher; wait $agent
ccm agent 2>agent.log &
reaches "1 2 1"; state undone
ccm agent run >/dev/null; is "1 2 1" || fail "applied again: $(xargs <log)"
[ ! -e /var/lib/ccm/source/trial ] || fail "the trial stays open"
