# The line dies while a file comes from a web server, and then from NATS.
# Right: the resource fails in the time that the manual states, and the old file stays.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/nats-server.sh"
. "$LIB/slow-line.sh"
need nats
distant_web; distant_nats; pulls; far 600; slow 64
mount -t tmpfs -o mode=755 none /srv; echo old >/srv/app; noise app 600000; cp app www
is_unchanged() { has_text /srv/app old; has_text <(ls -A /srv) app; }
wants app; dies_after 200000 120 refuses 4 "$WEB/app"; is_unchanged
wants_object app --chunk-size 65536; dies_after 200000 60 refuses 4 obj://FLEET/app; is_unchanged
