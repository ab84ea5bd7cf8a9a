# A set loses an address. It is defined in a file that fw4 includes: by a section `include`, or from /usr/share/nftables.d.
# Right: the address is gone after the refresh. A change of mere rules gets a reload, which keeps what other programs have added.
. "$LIB/openwrt.sh"
router; firewall
mkdir -p /usr/share/nftables.d/{table-pre,chain-pre/forward_lan}
printf "config include\n\toption type 'nftables'\n\toption path '/etc/own.nft'\n" >>/etc/config/firewall
# As in the real fw4, a restart deletes the table.
sed -i 's#\\nchain forward_lan {\\n#\\ninclude "/etc/own*.nft"\\ninclude "/usr/share/nftables.d/table-pre/*.nft"&#; s#restart) rules | nft -c -f - \&\&#& nft delete table inet fw4 \&\&#' /sbin/fw4
writes() { manifest <<<"- file: [$1: {content: '$2'}]"$'\n'"- service: [firewall: {on_change: reload, subscribe: ['file#$1']}]"; applies; }
has_entry() { nft list set inet fw4 "$1" | grep -qF "$2"; }
for file in /etc/own.nft /usr/share/nftables.d/table-pre/shared.nft; do
    name=$(basename $file .nft)
    for address in 192.0.2.7 192.0.2.8; do writes $file "set $name { type ipv4_addr; elements = { $address }; };"; done
    has_entry $name 192.0.2.8 && exits 1 has_entry $name 192.0.2.7 || fail "after a change of $file: $(nft list set inet fw4 $name)"
done
nft add element inet fw4 own '{ 192.0.2.9 }'
for rule in accept drop; do writes /usr/share/nftables.d/chain-pre/forward_lan/rule.nft $rule; done
has_entry own 192.0.2.9 || fail "a change of a rule has emptied the set"
