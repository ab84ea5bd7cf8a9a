# A board behind 64 kbit/s and 600 ms fetches an object with chunks of 128 KiB. The line drops out for 15 seconds near the end of a chunk.
# Right: the object arrives, since the time for a chunk counts from its last data.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/nats-server.sh"
. "$LIB/slow-line.sh"
need nats
grep ^write_deadline /checkout/docs/fleet/setup.md >server.conf
distant_nats -c server.conf; pulls; far 600; slow 64
noise app 200000; wants_object app
mark=$(($(bytes) + 130000))
timed installs app & job=$!
within 200 has_carried $mark || fail "nothing is sent: $(cat out.txt)"
forwards 0; sleep 15; forwards 1
wait $job
