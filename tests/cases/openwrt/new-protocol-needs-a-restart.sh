# After a sysupgrade, the user applies the manifest again. It installs wireguard-tools, and no uci file differs.
# Right: the run fails, and says that the network needs a restart. With that restart, the tunnel is up.
. "$LIB/netifd.sh"
booted_router; has_wireguard; opkg_with_wireguard
with_package() { vpn phone; sed -i '/^  resources:/a\    - package: [wireguard-tools]' m.yaml; }
sysupgrade() { rm /lib/netifd/proto/wireguard.sh; : >/usr/lib/opkg/status; boot; admits; }
with_package </dev/null; applies; unwarned; admits phone
sysupgrade; refuses 4 '/etc/init.d/network restart'; has '[new-protocol]'
echo '  allow_warnings: [new-protocol]' >>m.yaml; sysupgrade; applies; unwarned
with_package <<<'- exec: [/etc/init.d/network restart: {refreshonly: true, subscribe: ["package#wireguard-tools"]}]'
sysupgrade; applies; unwarned; admits phone
