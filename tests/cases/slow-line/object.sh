# A board behind 64 kbit/s and 600 ms fetches objects of one and of many chunks of 64 KiB. The server has its default settings.
# Right: they arrive, and hardly anything is sent twice.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/nats-server.sh"
. "$LIB/slow-line.sh"
need nats
distant_nats; pulls; far 600; slow 64
for size in 65536 1200000; do noise app $size; wants_object app --chunk-size 65536; carries $size installs app; done
