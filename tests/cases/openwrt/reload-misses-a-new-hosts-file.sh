# The printer gets another address in /etc/hosts. The user has added that file to the cookbook's reload of dnsmasq.
# Right: dnsmasq answers with the new address, as it does after the same edit and reload by hand.
. "$LIB/gateway.sh"
booted_router; jailed_dnsmasq
echo '192.168.1.9 byhand' >>/etc/hosts; /etc/init.d/dnsmasq reload; answers '192.168.1.9 byhand' || fail "setup: a reload reads nothing"
manifest <<'END'
- uci:
    - "dhcp.@host[name=nas].ip": {value: 192.168.1.5}
- file:
    - /etc/hosts: {into: block, content: "192.168.1.41 printer\n"}
- service:
    - dnsmasq: {on_change: reload, subscribe: ["uci#dhcp.*", "file#/etc/hosts"]}
END
applies; grep -q printer /etc/hosts || fail "the file is old"
answers '192.168.1.41 printer' || fail "ccm has reloaded dnsmasq, which still reads the old /etc/hosts"
stable
