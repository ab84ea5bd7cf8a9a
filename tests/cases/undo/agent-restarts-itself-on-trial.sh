# Under runit, revisions restart the service of the agent. The second one also cuts it off.
# Right: the new agent confirms the first revision, and does not apply the second again after its undo.
# Tier: slow
. "$LIB/timer.sh"
need busybox runsv
. "$LIB/services.sh"
runit_service keeper 'echo >>/case/starts' 'exec /usr/local/bin/ccm agent 2>>/case/agent.log'
mkdir -p www /etc/choria/ccm
ip addr add 192.0.2.1/32 dev lo
busybox httpd -f -p 192.0.2.1:8080 -h www &
printf 'manifests: [http://192.0.2.1:8080/m.yaml]\nconfirm_within: 12s\n' >/etc/choria/ccm/agent.yaml
publish() { manifest www/m.yaml <<EOF
- file: {name: /srv/step, ensure: present, content: "ip addr $2 192.0.2.1/32 dev lo; echo $1 >>/case/log\n"}
- exec: {name: sh /srv/step, refreshonly: true, subscribe: ["file#/srv/step"]}
- service: {name: keeper, provider: runit, subscribe: ["file#/srv/step"]}
- exec: {name: /bin/touch /srv/once-$1, creates: /srv/once-$1}
EOF
}
shows() { ccm agent status 2>&1 | tee status.txt | grep -q "$1"; }
state() { within 40 shows "State: $1" || fail "the state is not $1: $(cat status.txt; tail -3 agent.log)"; }
is() { [ "$(xargs <log)" = "$1" ] || fail "in effect: $(xargs <log), expected $1"; }
has_started() { [ "$(grep -sc '' starts)" = $1 ]; }
hold_timers
publish 1 replace; runsv /etc/sv/keeper &
within 20 has_started 2 || fail "no restart: $(tail -3 agent.log)"
state good; is "1"
grep -q 'WARN.*cannot be undone.*once-1' agent.log || fail "no warning of the command that cannot be undone"
publish 2 del; ccm agent run >/dev/null 2>&1 &
within 20 has_started 3 || fail "no restart in the trial: $(tail -3 agent.log)"
release_timers
within 40 has_started 4 || fail "no restart in the undo: $(tail -3 agent.log)"
state undone; ends 4 ccm agent run; is "1 2 1"
has_started 4 || fail "$(wc -l <starts) starts"
