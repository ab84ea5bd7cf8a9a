# A revision moves a router's lan onto a VLAN, and adds a peer and a port forward. The operator goes back to the revision before.
# Right: lan stays on the VLAN, so the VLAN stays too, with a warning. The peer and the forward go.
. "$LIB/overlay-revisions.sh"
mkdir -p /etc/config; : >/etc/config/firewall
printf "config interface 'lan'\n\toption device 'br-lan'\n" >/etc/config/network
revision <<END; applies
$rest
- uci:
    - network.vlan10: {kind: bridge-vlan, options: {device: br-lan, vlan: 10, ports: ["lan1:u*"]}}
    - network.lan: {kind: interface, options: {device: br-lan.10}}
    - network.laptop: {kind: wireguard_wg0, options: {description: laptop}}
    - "firewall.@redirect[name=camera]": {options: {src_dport: 8554}}
END
revision <<<"$rest"; applies
! grep -E 'laptop|camera' /etc/config/* || fail "the peer or the forward stays"
grep -q bridge-vlan /etc/config/network || fail "exit 0, and lan is on a VLAN that is gone"
reports network.vlan10 stays; stable
