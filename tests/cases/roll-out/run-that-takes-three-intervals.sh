# A new revision has a command that takes more than three intervals, as a large upgrade does.
# Right: the command is not ended, and the roll-out waits for it and succeeds.
# Tier: system
. "$LIB/signed-fleet.sh"
server; offer one; publishes; agent 'interval: 30s'
# No interval is shorter, and a slow machine only makes the command longer.
offer two "exec: {name: upgrade, provider: shell, command: 'sleep 100; touch /srv/done', creates: /srv/done}"
publishes --wait 1h
[ -e /srv/done ] || fail "the command has not finished"
