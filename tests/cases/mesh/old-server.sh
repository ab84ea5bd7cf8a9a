# The server is the one of Debian 12, which does not answer a read of a missing bucket and knows no lifetimes of messages.
# Right: each failure names its version, and what works with it still works.
. "$LIB/mesh.sh"; need nats-server-2.9
nats-server-2.9 -a 127.0.0.1 -js -sd store 2>/dev/null & listens 4222
old='the server is nats-server 2\.9\.[0-9]+, and ccm needs 2\.11 or newer'
machines a; runs true
ends 1 ccm apply obj://FLEET/a; shows "$old"
ends 1 ccm mesh status FLEET; shows "$old"
ends 1 ccm hiera parse kv://CFG/data; shows "$old"
ends 0 ccm registration init; shows "$old: older servers ignore the ttl"

ends 0 ccm mesh publish FLEET
applies obj://FLEET/a --report-to kv://FLEET_STATUS
ends 1 ccm mesh status FLEET; shows "$old"
