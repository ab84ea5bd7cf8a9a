# The user captures an access point whose dnsmasq is switched off, or removed, and edits its files.
# Right: the site applies, and dnsmasq stays off.
. "$LIB/netifd.sh"
booted_router; /etc/init.d/dnsmasq stop; /etc/init.d/dnsmasq disable
for site in stopped removed; do
    ends 0 ccm capture -o $site /etc/config; stable $site
    echo "# $site" | tee -a $site/files/etc/config/dhcp >>$site/files/etc/config/network
    applies $site; is_in_use network; drain
    grep -q $site /etc/config/dhcp && [ ! -e /run/procd/dnsmasq ] || fail "the file is old, or dnsmasq was started"
    rm -f /etc/init.d/dnsmasq
done
