# Another client has stored a program in chunks of 512 KiB.
# Right: it arrives once, although one chunk is more than a slow line should have under way.
# Tier: slow
. "$LIB/nats-server.sh"
. "$LIB/traffic.sh"
need nats
server; head -c 5000000 /dev/urandom >app
quietly nats --context CCM object add FLEET
quietly nats --context CCM object put FLEET app --chunk-size 524288 -f --no-progress
manifest <<<"- file: [/srv/app: {ensure: present, source: 'obj://FLEET/app'}]"
metered applies
[ "$used" -le 6000000 ] || fail "$used bytes have crossed the line"
cmp -s app /srv/app || fail "wrong file"
