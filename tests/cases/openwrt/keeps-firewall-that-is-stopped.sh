# An access point has its firewall stopped. A run changes a file that fw4 would include, and calls reload_config for another change.
# Right: the firewall is not started.
. "$LIB/gateway.sh"
booted_router; firewall4
mkdir -p /etc/nftables.d; echo '# old' >/etc/nftables.d/10-local.nft
/etc/init.d/firewall stop; /etc/init.d/firewall disable; rm /run/used/firewall; program /sbin/reload_config <<<'exit 0'
manifest <<'END'
- file: [/etc/nftables.d/10-local.nft: {content: "# new\n"}]
- service: [firewall: {ensure: stopped, enable: false}]
- uci: [dhcp.lan: {options: {ignore: 1}}]
- exec: [reload_config: {refreshonly: true, subscribe: ["uci#*"]}]
END
applies; [ ! -e /run/used/firewall ] || fail "the firewall was started"
