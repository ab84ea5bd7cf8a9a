# The cookbook's recipe for WireGuard on a router that lacks the package. Then a device is lost, and taken off the list.
# Right: both devices get in without a warning, and then only the other one does. Each run but the first can be a trial.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/netifd.sh"
used_machine
booted_router; opkg_with_wireguard; firewall
printf "config zone\n\toption name 'lan'\n\tlist network 'lan'\n" >>/etc/config/firewall
mv /usr/bin/ip /usr/bin/real-ip
program /usr/bin/ip <<<'[ "$*" = "address show wg0" ] || exec real-ip "$@"; [ -e /run/peers/wg0 ] && echo "inet 10.9.0.1/24"'
echo 'data: {wg_key: hush-hush-hush}' | install -m 600 /dev/stdin /etc/secrets.yaml
devices() { grep -so "description '[a-z]*" /run/peers/wg0 | cut -d"'" -f2 | xargs; }

recipe cookbook 'WireGuard on OpenWrt'
watch; cp -r /run/outside/run/{procd,used,peers,protocols} /run/
commands=('ccm apply m.yaml --hiera /etc/secrets.yaml')
follow; holds test "$(devices)" = 'phone laptop'
holds eval 'nft list table inet fw4 | grep -q Allow-WireGuard'
sed -i '/description=laptop/,+1d' m.yaml
applies m.yaml --hiera /etc/secrets.yaml --confirm-within 10m; holds test "$(devices)" = phone; lacks 'who gets in'; lacks 'cannot prove'
ends 0 ccm undo; holds test "$(devices)" = 'phone laptop'
follow; holds test "$(devices)" = phone
changed_only 'added /var/lib/ccm*' 'content /etc/config/@(network|firewall)' 'added ?(/usr)/lib/netifd/proto/wireguard.sh' 'content /usr/lib/opkg/status'
