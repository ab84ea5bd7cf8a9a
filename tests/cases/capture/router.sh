# The user captures /etc/config of a router, commits the site, and applies it after a factory reset.
# Right: the files come back byte for byte and are put to use. Git gets the settings, but no key.
# A firewall that nft refuses still fails the run.
. "$LIB/capture.sh"
. "$LIB/openwrt.sh"
router; lan; firewall; power_on >/dev/null 2>&1
put /sbin/reload_config 755 '#!/bin/sh' '/etc/init.d/network reload'
put /etc/config/wireless 644 "config wifi-device 'radio0'" "	option disabled '1'"
cp -a /etc/config factory
put /etc/config/wireless 644 "config wifi-device 'radio0'" 'config wifi-iface' "	option ssid 'Shed'" "	option key 'hush-one'" \
    'config wifi-iface' "	option key 'it'\\''s hush #2'" "#	option key 'hush-old'"
put /etc/config/network 600 "config interface 'lan'" "	option ipaddr '192.168.7.1'" "	list dns '10.0.0.2'" "	list dns '10.0.0.1'" \
    "config interface 'wan'" "	option password '00471100'"
printf "config rule\n\toption name '%s'\n" twin twin >>/etc/config/firewall
cp -a /etc/config by-hand
captures /etc/config
stable site
through_git
exits 1 grep -rE 'hush|00471100' clone said.txt || fail "a key is in git or in the output"
grep -rq "ssid 'Shed'" clone/files && grep -rq 192.168.7.1 clone/files || fail "the settings are not in git"
rm -r /etc/config; cp -a factory /etc/config
refuses 1 secrets.yaml clone
cp site/secrets.yaml clone/
applies clone
same by-hand /etc/config
[ "$(cat /run/address)" = 192.168.7.1 ] || fail "the network was not reloaded"
echo 'not a rule' >/etc/nftables.d/20-bad.nft; cp factory/firewall /etc/config/
refuses 4 'service#firewall' clone
