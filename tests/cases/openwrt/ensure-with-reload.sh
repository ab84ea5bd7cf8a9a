# The operator tries a new LAN address and a DHCP option with `ccm ensure --confirm-within` and `--reload`.
# Right: each is in use during the trial, and the old one after the undo. A firewall that nft refuses fails the call.
. "$LIB/openwrt.sh"
router; lan; firewall; power_on
ends 0 ccm ensure --confirm-within 10m uci network.lan.ipaddr --value 192.168.9.1 --reload
grep -qx 192.168.9.1 /run/address || fail "the new address is not in use"
ends 0 ccm undo
grep -qx 192.168.1.1 /run/address || fail "the old address is not in use"

script dhcp 35 USE_PROCD=1 'reload_service() { cp /etc/config/dhcp /run/served; }'
ends 0 ccm ensure --confirm-within 10m uci dhcp.lan.limit --value 20 --reload
grep -q limit /run/served || fail "procd has not heard of the change"
ends 0 ccm undo
cmp /etc/config/dhcp /run/served || fail "procd has not heard of the undo"
rm /run/served
ends 0 ccm ensure uci dhcp.lan.interface --value lan --reload
[ ! -e /run/served ] || fail "a reload without a change"

echo nonsense >/etc/nftables.d/20-bad.nft
ends 4 ccm ensure uci 'firewall.@defaults[0].input' --value DROP --reload
