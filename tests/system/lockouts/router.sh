# The other end of the machine's cable: a router with DHCP and router advertisements.
# Logins come from an address behind it, so the machine needs its routes too.
echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
echo 2 >/proc/sys/net/ipv4/conf/all/arp_announce
ip -batch - <<'END'
address add 203.0.113.5/32 dev lo
address add 2001:db8:5::5/128 dev lo nodad
address add 192.0.2.1/24 dev tap0 noprefixroute
address add 2001:db8::1/64 dev tap0 noprefixroute nodad
route add 192.0.2.0/24 dev tap0 src 203.0.113.5
route add 2001:db8::/64 dev tap0 src 2001:db8:5::5
END
exec dnsmasq --no-daemon --conf-file=/dev/null --port=0 --leasefile-ro --no-ping --interface=tap0 \
    --dhcp-authoritative --dhcp-ignore-clid --dhcp-range=192.0.2.0,static,1h --dhcp-host=52:54:00:00:00:00,192.0.2.100 \
    --enable-ra --dhcp-range=2001:db8::,ra-only,1h
