# Two machines wait for a command, on a terminal of 80 columns.
# Right: one line says what they wait for. It moves on to the slower machine, and is gone at the end.
. "$LIB/ssh.sh"
need tmux
terminals; target gate 2201; target nas 2202; installed
manifest <<<'- exec: [job: {command: "/bin/sh -c \"until [ -e /srv/go ]; do /bin/sleep 0.1; done\""}]'
shows() { tmux capture-pane -p >out.txt; grep -qE "$1" out.txt; }
waits_for() { within 30 shows "$1" || fail "no '$1' in: $(cat out.txt)"; }

tmux new-session -d -x 80 -y 24 'ccm apply --host gate --host nas m.yaml; echo ended with $?; sleep 9999'
waits_for '^gate: exec#job: [0-9ms]+ \(and 1 more\)$'
on gate touch /srv/go; waits_for '^nas: exec#job: [0-9ms]+$'
on nas touch /srv/go; waits_for 'ended with 0'
exits 1 grep 'exec#job:' out.txt || fail "a status line is left: $(cat out.txt)"
