# The cookbook's recipe for a router meets leases and port forwardings that were made in LuCI, and a lease of that name.
# Right: the lease is corrected, the forwarding is added, both services are reloaded, and the other sections stay.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/openwrt.sh"
used_machine
router; lan; firewall
for name in network dnsmasq; do /etc/init.d/$name start; done
printf '\n%s\n\t%s\n\t%s\n' 'config host' "option name 'tv'" "option ip '192.168.1.4'" \
    'config host' "option name 'nas'" "option ip '192.168.1.50'" >>/etc/config/dhcp
printf "\toption leasetime 'infinite'\n" >>/etc/config/dhcp
printf "\n# for the console\nconfig redirect\n\toption name 'game'\n\toption src_dport '3074'\n" >>/etc/config/firewall
chmod 600 /etc/config/*

recipe cookbook 'A router with OpenWrt'
watch; cp -r /run/outside/run/{procd,address,config.md5} /run/
follow
holds test -e /run/dhcp; holds eval 'nft list table inet fw4 | grep -q https'
edited /etc/config/dhcp $'-\toption ip \'192.168.1.50\'' $'+\toption ip \'192.168.1.5\'' $'+\toption mac \'02:00:00:00:00:05\''
mapfile -t options < <(printf "+\toption %s '%s'\n" name https src wan src_dport 443 dest lan dest_ip 192.168.1.5 target DNAT)
edited /etc/config/firewall + '+config redirect' "${options[@]}"
changed_only "$PENDING"
