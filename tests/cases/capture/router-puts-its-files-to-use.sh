# The user edits a captured site of a router, or applies it to take back an edit in LuCI. procd's queue is slow.
# Right: the daemons that a login and the LAN need use their files when the run ends, and a dead dnsmasq fails the run. Other files get an event.
# Tier: slow
. "$LIB/netifd.sh"
booted_router
echo 'config system' >/etc/config/system; touch /etc/config/dhcp.bak
ends 0 ccm capture -o site /etc/config; stable site

sed -i s/192.168.1.1/192.168.9.1/ site/files/etc/config/network; echo '# edited' >>site/files/etc/config/system
applies site; unwarned; grep -q 192.168.9.1 /etc/config/network || fail "the file is old"
is_in_use network; has_text /run/queue $'network\nsystem'; drain

sed -i s/off/on/ /etc/config/dropbear; /etc/init.d/dropbear reload
applies site; grep -q off /etc/config/dropbear || fail "the file is not restored"
is_in_use dropbear; drain

cp site/files/etc/config/dhcp good
printf "\nconfig host\n\toption name 'tv'\n\toption ip '192.168.1.5'\n" >>site/files/etc/config/dhcp
refuses 4 'service#dnsmasq' site; drain
cp good site/files/etc/config/dhcp
applies site; drain; [ -e /run/procd/dnsmasq/up ] || fail "the corrected file does not bring dnsmasq back"
