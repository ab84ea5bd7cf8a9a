# A refresh sends KILL to the agent and to the worker that runs it, and the next revision does so again.
# Right: each time it runs once, and the new agent does the rest.
# Tier: slow
. "$LIB/agent-service.sh"
configure; under_runit
restarts 'kill -9 $(cat /etc/sv/keeper/supervise/pid) $PPID'
restarts 'kill -9 $(cat /etc/sv/keeper/supervise/pid) $PPID'
restarts 'pkill -9 -f ^/usr/local/bin/ccm'
