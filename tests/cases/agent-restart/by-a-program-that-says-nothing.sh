# A refresh restarts the agent, and neither its text nor its scripts name the unit.
# Right: its processes show it, so it is done once. If systemd ends them unseen, it is done twice, and not for ever.
# Tier: slow
. "$LIB/agent-service.sh"
hidden="systemctl \$(echo $(echo restart keeper | base64) | base64 -d)"
boot_systemd; configure; under_systemd process
restarts "$hidden"
under_systemd control-group
refreshes "$hidden"
within 30 has_restarted 1 || fail "$(counts): $(tail -5 agent.log)"
sleep 3; state good; ends 0 ccm agent run
[ "$(wc -l <starts)" -le 2 ] || fail "$(counts)"
