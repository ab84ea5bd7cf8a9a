# The user changes a lease. dnsmasq also subscribes to /etc/hosts, which has not changed.
# Right: dnsmasq gets the reload that the manifest asks for, once, and there is no warning.
. "$LIB/gateway.sh"
booted_router; jailed_dnsmasq
manifest <<'END'
- file:
    - /etc/hosts: {content: "127.0.0.1 localhost\n"}
- uci:
    - "dhcp.@host[name=nas].ip": {value: 192.168.1.6}
- service:
    - dnsmasq: {on_change: reload, subscribe: ["uci#dhcp.*", "file#/etc/hosts"]}
END
applies; unwarned; grep -q 192.168.1.6 /run/used/dhcp || fail "the lease is not in use"
[ "$(xargs </run/starts)" = 'reloaded started' ] || fail "not one reload: $(xargs </run/starts)"
