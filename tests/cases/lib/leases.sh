# The real dnsmasq gives the machines 01 and 02 the addresses 11 and 12.
need dnsmasq
LEASES=/etc/dnsmasq.d/leases.conf
mkdir -p /etc/dnsmasq.d; printf 'dhcp-host=02:00:00:00:00:0%s,10.0.0.1%s\n' 1 1 2 2 >$LEASES

# lease MACHINE ADDRESS: prints a `line` resource.
lease() { echo "- line: [machine $1: {path: $LEASES, pattern: ':$1,', line: 'dhcp-host=02:00:00:00:00:$1,10.0.0.$2'}]"; }
