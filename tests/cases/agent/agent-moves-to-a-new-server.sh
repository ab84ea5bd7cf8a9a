# A revision moves the agent to a new server by rewriting its context. Then the old server is switched off.
# Right: changes on the new server arrive without waiting for the interval.
. "$LIB/signed-fleet.sh"
server_on 4222; old=$server; server_on 4223
offer one; publishes; agent 'interval: 1h'
offer two "file: {name: /root/.config/nats/context/CCM.json, ensure: present, content: '{\"url\": \"nats://127.0.0.1:4223\"}'}"
publishes; within 20 grep -q 4223 ~/.config/nats/context/CCM.json || fail "setup: the context is unchanged"
kill $old
for text in three four; do
    offer $text; publishes
    within 60 grep -qx $text /srv/revision || fail "the agent still watches the old server"
done
