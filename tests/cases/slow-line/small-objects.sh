# A run behind 64 kbit/s and 600 ms fetches three objects of one chunk, and then three keys. Each answer takes some seconds.
# Right: no request is repeated while its answer arrives.
# Tier: system
. "$LIB/downloads.sh"
. "$LIB/nats-server.sh"
. "$LIB/slow-line.sh"
need nats
distant_nats; pulls; far 600; slow 64; noise app 57000
quietly nats --context CCM kv add FLEET
for n in 1 2 3; do
    quietly nats --context CCM object put FLEET app --name $n -f --no-progress
    quietly nats --context CCM kv put FLEET $n <app
done
for scheme in obj kv; do
    for n in 1 2 3; do echo "- file: [/srv/$scheme$n: {ensure: present, source: '$scheme://FLEET/$n'}]"; done | manifest
    carries 171000 applies
    cmp -s app /srv/${scheme}3 || fail "wrong file"
done
