# The user follows the recipes of docs/undo.md for a firewall and for an address: first with a typing mistake, then as they are.
# Right: each mistake is undone, and each recipe stays when it is confirmed.
# Tier: slow
. "$LIB/trial.sh"
. "$LIB/systemd.sh"
need nft ifup
operator && ip link set lan name eth0
echo 'source /etc/network/interfaces.d/*' >/etc/network/interfaces
printf 'auto eth0\niface eth0 inet static\n  address 192.0.2.2/24\n  gateway 192.0.2.1\n' >/etc/network/interfaces.d/eth0
systemd_with networking.service nftables.service && power_on && systemctl start networking
recipe() { sed -n "/^# $1\$/,/^\`\`\`/p" /checkout/docs/undo.md | sed '$d'; }

recipe firewall.yaml | sed 's/dport 22/dport 222/' >m.yaml
comes_back
recipe firewall.yaml >m.yaml
applies --confirm-within 10m m.yaml
reachable && ends 0 ccm confirm && nft list ruleset | grep -q 'policy drop' || fail "the firewall is not as the recipe says"

recipe address.yaml | sed 's/192.0.2.3/192.0.3.3/; s/192.0.2.1/192.0.3.1/' >m.yaml
comes_back
recipe address.yaml >m.yaml
applies --confirm-within 10m --reboot-if-needed m.yaml
ends 0 ccm confirm
ip -4 address show eth0 | grep -q 192.0.2.3/ || fail "the address is not as the recipe says"
stable
