# An agent that runs as the service `keeper`, and revisions whose refresh is a command.
. "$LIB/apt.sh"
. "$LIB/systemd.sh"
. "$LIB/services.sh"
need busybox
mkdir -p www /etc/choria/ccm
busybox httpd -p 127.0.0.1:8080 -h www
manifest www/m.yaml <<<'- exec: {name: /bin/true}'
# configure [LINE]
configure() { printf '%s\n' 'manifests: [http://127.0.0.1:8080/m.yaml]' "$@" >/etc/choria/ccm/agent.yaml; }
shows() { ccm agent status 2>&1 | tee status.txt | grep -q "$1"; }
is_idle() { shows "State: $1" && ! grep -q Running status.txt; }
state() { within 40 is_idle "$1" || fail "the state is not $1: $(cat status.txt; tail -5 agent.log)"; }

# under_systemd KILLMODE, under_runit: starts the agent. Each start adds a line to ./starts.
under_systemd() {
    unit keeper.service '[Unit]' StartLimitIntervalSec=0 '[Service]' Type=notify 'ExecStartPre=/bin/sh -c "echo >>/case/starts"' \
        'ExecStart=/usr/local/bin/ccm agent' "KillMode=$1" Restart=always StandardError=append:/case/agent.log
    systemctl daemon-reload; systemctl restart keeper; state good
}
under_runit() {
    runit_service keeper 'echo >>/case/starts' 'exec /usr/local/bin/ccm agent 2>>/case/agent.log'
    runsv /etc/sv/keeper &
    state good
}

# refreshes COMMAND: the agent begins a revision with this refresh. The refresh adds a line to ./refreshes, and the last resource writes ./rest.
refreshes() {
    revision=$((revision + 1)); : >starts; : >refreshes; rm -f rest
    manifest www/m.yaml <<END
- file: {name: /srv/conf, ensure: present, content: "$revision"}
- exec: {name: refresh, provider: shell, command: 'echo >>/case/refreshes; $1', refreshonly: true, subscribe: ["file#/srv/conf"]}
- exec: {name: sh -c 'sleep 1; touch /case/rest', creates: /case/rest, undo: rm -f /case/rest}
END
    ccm agent run >/dev/null 2>&1 &
    within 20 test -s refreshes || fail "no refresh: $(tail -3 agent.log)"
}
counts() { echo "$(wc -l <starts) starts, $(wc -l <refreshes) refreshes"; }
has_restarted() { [ -e rest ] && [ "$(wc -l <starts)" -ge "$1" ]; }
# restarts COMMAND: the command runs once and restarts the agent once. The run gets to its end, and nothing is undone.
restarts() {
    : >agent.log; refreshes "$1"
    within 30 has_restarted 1 || fail "$1: $(counts): $(tail -5 agent.log)"
    state good; ends 0 ccm agent run
    [ "$(counts)" = "1 starts, 1 refreshes" ] || fail "$1: $(counts)"
    ! grep -E 'was undone|is undone:|undid|interrupted' agent.log || fail "$1: the run was interrupted"
}
# stop_is_safe STOP START COMMAND: the operator stops the agent during a trial's refresh, which is still asleep.
stop_is_safe() {
    local before; before=$(cat /srv/conf)
    touch slow; refreshes "[ ! -e /case/slow ] || { rm /case/slow; sleep 9999; $3; }"
    within 5 runs 'sleep 9999' || fail "set-up: the refresh does not run"
    $1 >/dev/null
    within 15 eval 'ccm history | tail -2 | grep -q "undone: "' || fail "not undone: $(ccm history; tail -5 agent.log)"
    [ "$(cat /srv/conf)" = "$before" ] && [ ! -e rest ] && [ ! -s starts ] && ! runs 'sleep 9999' || fail "the run has gone on: $(tail -5 agent.log)"
    $2 >/dev/null
    within 30 test -e rest || fail "the revision gets no other trial: $(tail -5 agent.log)"
    state good
}
