# A VLAN for guests leaves a router's site. The site still manages lan.
# Right: the VLAN and its interface go.
. "$LIB/retire.sh"
mkdir -p /etc/config; printf "config interface 'lan'\n\toption device 'br-lan'\n" >/etc/config/network
lan='- uci: [network.lan: {kind: interface, options: {ipaddr: 192.0.2.1}}]'
revision <<END; applies
$lan
- uci:
    - network.vlan20: {kind: bridge-vlan, options: {device: br-lan, vlan: 20}}
    - network.guest: {kind: interface, options: {device: br-lan.20}}
END
revision <<<"$lan"; applies
exits 1 grep -E 'vlan20|guest' /etc/config/network || fail "the guests' network stays"
