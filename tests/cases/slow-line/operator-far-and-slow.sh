# An operator behind 64 kbit/s and 600 ms publishes a site of 650 KB, under its two names, to the cluster of the tutorial, and lists a registry of 900 entries.
# Right: both transfers are finished, although each takes longer than a request may.
# Tier: system
. "$LIB/distant-fleet.sh"
follows admin
head -c 650000 /dev/urandom >app
manifest gw.yaml <<<'- file: [/srv/app: {ensure: present, source: app}]'
echo 'machines: {gw: {manifest: gw.yaml}}' >mesh.yaml
ends 0 ccm registration create --cluster c --service s --protocol http --port 80 --address 10.0.0.1 --ttl 1h
subject=$(nats stream subjects REGISTRATION --names)
entry=$(nats stream get REGISTRATION --last-for "$subject" --json | jq -r '.data | @base64d')
quietly nats pub "${subject%.*}.x{{Count}}" "$entry" --count 899 --jetstream
far 600; slow 64
carries 1300000 ends 0 at_board ccm mesh publish FLEET --key fleet.key; shows 'gw.ccm published'
timed ends 0 at_board ccm registration query --json
[ "$(grep -o 10.0.0.1 out.txt | wc -l)" = 900 ] || fail "not all entries: $(tail -n 2 out.txt)"
