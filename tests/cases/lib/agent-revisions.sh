# A web server with revisions for an agent.
. "$LIB/timer.sh"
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
