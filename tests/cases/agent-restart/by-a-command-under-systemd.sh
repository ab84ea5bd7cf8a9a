# Refreshes restart the unit of the agent, which has a name of its own: directly, without waiting, in two steps, and by a signal.
# Right: each is done once, and the rest of the manifest is applied.
# Tier: slow
. "$LIB/agent-service.sh"
boot_systemd; configure; under_systemd process
restarts 'systemctl restart keeper'
restarts 'systemctl --no-block try-restart keep*'
restarts 'systemctl stop keeper.service; systemctl start keeper.service'
restarts 'kill $(systemctl show -P MainPID keeper); exit 1'
grep -q 'WARN.*treating it as successful' agent.log || fail "no warning of the exit code"
