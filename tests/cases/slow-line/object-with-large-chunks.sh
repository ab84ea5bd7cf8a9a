# A board behind 64 kbit/s and 600 ms fetches objects with the 128 KiB chunks of `nats object put`. The server has the `write_deadline` of the tutorial.
# Right: they arrive, and hardly anything is sent twice.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/nats-server.sh"
. "$LIB/slow-line.sh"
need nats
grep ^write_deadline /checkout/docs/fleet/setup.md >server.conf
distant_nats -c server.conf; pulls; far 600; slow 64
for size in 131072 1200000; do noise app $size; wants_object app; carries $size installs app; done
