# A board behind 64 kbit/s and 600 ms reads a key of 600 KB, which is one message. The server has the `write_deadline` of the tutorial.
# Right: it arrives, and hardly anything is sent twice.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/nats-server.sh"
. "$LIB/slow-line.sh"
need nats
grep ^write_deadline /checkout/docs/fleet/setup.md >server.conf
distant_nats -c server.conf; noise app 600000
quietly nats --context CCM kv add FLEET; quietly nats --context CCM kv put FLEET app <app
manifest <<<"- file: [/srv/app: {ensure: present, source: 'kv://FLEET/app'}]"
pulls; far 600; slow 64; carries 600000 installs app
