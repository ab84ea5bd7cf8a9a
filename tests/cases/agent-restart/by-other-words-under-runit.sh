# A refresh has options before the verb of sv. Another one writes to the pipe of runsv, and waits.
# Right: the first is done once. The second is done twice, and not for ever.
# Tier: slow
. "$LIB/agent-service.sh"
configure; under_runit
restarts 'sv -v -w 9 t keeper'
refreshes 'printf t >/etc/sv/keeper/supervise/control; until [ $(wc -l </case/starts) -ge $(wc -l </case/refreshes) ]; do sleep 0.1; done'
within 30 has_restarted 1 || fail "$(counts): $(tail -5 agent.log)"
state good
[ "$(counts)" = "2 starts, 2 refreshes" ] || fail "$(counts)"
