# The context has an outdated password, and the last of its servers is down.
# Right: the error says that the login was refused, and that the other server is down.
. "$LIB/signed-fleet.sh"
server_on 4222 --user board --pass new
echo '{"url": "nats://127.0.0.1:4222,nats://127.0.0.1:4223", "user": "board", "password": "old"}' >~/.config/nats/context/CCM.json
refuses 1 '127.0.0.1:4222: the login was refused' obj://FLEET/a.ccm
shows '127.0.0.1:4223: Connection refused'
