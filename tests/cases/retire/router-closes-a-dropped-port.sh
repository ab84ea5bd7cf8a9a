# A port forward and a DHCP option leave a router's site. So does a setting of a section that OpenWrt has brought.
# Right: the forward and the option go. What the router or its user had stays.
. "$LIB/retire.sh"
mkdir -p /etc/config
printf "config redirect\n\toption name 'by-hand'\n\nconfig zone 'wan'\n\toption input 'REJECT'\n" >/etc/config/firewall
printf "config dhcp 'lan'\n\tlist dhcp_option '42,192.0.2.1'\n" >/etc/config/dhcp
nas='- uci: ["firewall.@redirect[name=nas]": {options: {src_dport: 8443}}]'
revision <<END; applies
$nas
- uci:
    - "firewall.@redirect[name=camera]": {options: {src_dport: 8554}}
    - firewall.wan: {kind: zone, options: {input: DROP}}
    - dhcp.lan.dhcp_option: {values: ["6,192.0.2.53"], only_values: false}
END
revision <<<"$nas"; applies
! grep -E 'camera|8554|192.0.2.53' /etc/config/* || fail "a dropped entry stays"
for text in by-hand 8443 "zone 'wan'" DROP 42,192.0.2.1; do grep -qrF "$text" /etc/config || fail "$text is gone"; done
stable
