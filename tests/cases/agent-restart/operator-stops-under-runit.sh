# The operator stops the agent in the middle of a trial, whose refresh would restart it later. Then the same with a run that has outlasted its agent.
# Right: both runs are interrupted and undone.
# Tier: system
. "$LIB/agent-service.sh"
. "$LIB/timer.sh"
hold_timers
configure 'confirm_within: 15s'; under_runit
restarts 'sv restart keeper'
stop_is_safe 'sv stop keeper' 'sv start keeper' 'sv restart keeper'
touch slow; refreshes '[ ! -e /case/slow ] || { rm /case/slow; sv restart keeper; sleep 9999; }'
within 10 runs 'sleep 9999' && within 5 shows 'Running: apply' || fail "set-up: $(cat status.txt)"
sleep 1; sv stop keeper >/dev/null
within 8 eval '[ "$(ccm history | grep -c "undone: ")" = 2 ]' || fail "the run goes on: $(ccm history)"
