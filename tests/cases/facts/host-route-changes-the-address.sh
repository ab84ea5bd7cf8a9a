# A router watches its second uplink through routes to public name servers. Later it rejects reserved addresses.
# Right: the default address is that of the default route.
for link in 1 2; do
    quietly ip link add wan$link up type veth peer name far$link; quietly ip link set far$link up
    quietly ip address add 10.0.$link.9/24 dev wan$link
done
quietly ip route add default via 10.0.1.1; quietly ip route add 1.1.1.1 via 10.0.2.1
manifest <<<'- file: [/srv/address: {content: "{{ Facts.network.default_ipv4 }}"}]'
applies; has_text /srv/address 10.0.1.9
quietly ip route del 1.1.1.1; quietly ip route add blackhole 192.88.99.0/24; stable
