# The operator stops the agent in the middle of a trial, whose refresh would restart it later. Then the operator restarts it during another refresh.
# Right: both runs are interrupted and undone, and get another trial.
# Tier: system
. "$LIB/agent-service.sh"
. "$LIB/timer.sh"
hold_timers
boot_systemd; configure 'confirm_within: 9s'; under_systemd process
restarts 'systemctl restart keeper'
stop_is_safe 'systemctl stop keeper' 'systemctl start keeper' 'systemctl restart keeper'
under_systemd control-group
touch slow; refreshes '[ ! -e /case/slow ] || { rm /case/slow; sleep 9999; systemctl restart other; }'
within 5 runs 'sleep 9999' || fail "set-up: the refresh does not run"
systemctl restart keeper
within 30 test -e rest || fail "the revision gets no other trial: $(tail -5 agent.log)"
[ "$(ccm history | grep -c 'undone: ')" = 2 ] || fail "$(ccm history)"
