# A router has 60 static leases, and all move to a new network. The owner reads `--noop --diff` first.
# Right: the diff costs at most four times the instructions of the dry run without it.
# Tier: system
. "$LIB/load.sh"
mkdir -p /etc/config
for i in $(seq 60); do printf "config host\n\toption name 'h$i'\n\toption mac '02:00:00:00:00:%02x'\n\toption ip '10.0.0.$i'\n\n" $i; done >/etc/config/dhcp
echo "- uci: {each: '{{ 1..60 }}', name: 'dhcp.@host[name=h{{ Item }}]', options: {ip: '10.1.0.{{ Item }}'}}" | manifest
counted ccm apply --noop m.yaml; plain=$count
counted ccm apply --noop --diff m.yaml
[ "$(grep -c "^+.*option ip '10\.1\.0\." out.txt)" = 60 ] || fail "the diff lacks some leases"
[ "$count" -le $((plain * 4)) ] || fail "--diff takes $((count / plain)) times the instructions"
