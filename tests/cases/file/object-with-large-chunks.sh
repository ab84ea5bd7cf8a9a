# Another client has stored a program in chunks of 512 KiB.
# Right: it arrives once, although one chunk is more than a slow line should have under way.
# Tier: slow
. "$LIB/nats-server.sh"
need nats ip
ip link set lo mtu 1500 gso_max_segs 1
# bytes: all that has crossed the line, in both directions and with packet headers.
bytes() { awk '$1 == "lo:" { print $2 }' /proc/net/dev; }
server; head -c 5000000 /dev/urandom >app
quietly nats --context CCM object add FLEET
quietly nats --context CCM object put FLEET app --chunk-size 524288 -f --no-progress
manifest <<<"- file: [/srv/app: {ensure: present, source: 'obj://FLEET/app'}]"
before=$(bytes); applies; used=$(($(bytes) - before))
[ $used -le 6000000 ] || fail "$used bytes have crossed the line"
cmp -s app /srv/app || fail "wrong file"
