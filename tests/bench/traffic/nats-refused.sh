# The traffic of the tutorial's agent with a wrong password.
. "$LIB/fleet-page.sh"
. "$DATA/lib.sh"
tutorial
sed -i s/choose-another/wrong/ ~/.config/nats/context/fleet.json
agent; within 20 grep -qi authorization agent.log || fail "the login is not refused: $(cat agent.log)"
# The first attempts follow each other more quickly.
sleep 240
row 'NATS, an agent whose login is refused' 6 sleep 600
stop
