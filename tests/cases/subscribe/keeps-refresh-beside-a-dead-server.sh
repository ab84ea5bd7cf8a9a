# dnsmasq subscribes to a downloaded block list and to its leases. The server of the list is down, and a lease changes.
# Right: dnsmasq is restarted, with the old list.
# Tier: slow
. "$LIB/web.sh"
serve; mkdir /etc/dns.d; echo ads >/srv/block; echo one >leases
manifest <<END
- file: [/etc/dns.d/block: {source: "$WEB/block"}, /etc/dns.d/leases: {source: leases}]
- exec: [cp /etc/dns.d/leases /run/used: {refreshonly: true, subscribe: ["file#/etc/dns.d/*"]}]
END
applies; stop_serving; echo two >leases
ends 4 ccm apply m.yaml; has_text /run/used two
