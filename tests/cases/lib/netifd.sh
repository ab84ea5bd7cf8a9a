# Stand-ins for the daemons of a booted router, which do what those of OpenWrt 22.03.4 do. /run/used/FILE is the copy of
# /etc/config/FILE that its daemon has read.
. "$LIB/openwrt.sh"
. "$LIB/slips.sh"

# booted_router: netifd, dnsmasq and Dropbear run. procd answers an event at once, but reloads only at `drain`.
booted_router() {
    router
    mkdir -p /lib/netifd/proto /run/{used,peers}; touch /lib/netifd/proto/dhcp.sh /run/queue
    program /usr/bin/ubus <<'END'
case "$2 $3" in
    'network reload') exec /etc/init.d/network reload ;;
    'service event') echo "$4" | cut -d'"' -f10 >>/run/queue; exit 0 ;;
esac
echo '{'
for state in /run/procd/*; do
    case $4 in *"\"${state##*/}\""* | '') ;; *) continue ;; esac
    [ -e "$state/up" ] && runs=true || runs=false
    instances="\"instances\": {\"one\": {\"running\": $runs, \"respawn\": {}}}"
    [ "${state##*/}" != firewall ] || instances=
    echo "$comma \"${state##*/}\": {$instances}"; comma=,
done
echo '}'
END
    # A WireGuard interface reads its peers when it comes up. netifd must know the protocol.
    program /sbin/ifup <<'END'
grep -q wireguard /run/protocols && grep -q "^config interface '$1'" /etc/config/network || exit 0
awk -v kind="wireguard_$1" '$1 == "config" { own = $2 == kind } own' /etc/config/network >"/run/peers/$1"
END
    printf "config interface 'lan'\n\toption proto 'static'\n\toption ipaddr '192.168.1.1'\n" >/etc/config/network
    printf "config dhcp 'lan'\n\toption interface 'lan'\n\nconfig host\n\toption name 'nas'\n\toption ip '192.168.1.5'\n" >/etc/config/dhcp
    printf "config dropbear\n\toption PasswordAuth 'off'\n" >/etc/config/dropbear
    # netifd reads the protocols only at its start. A reload brings new interfaces up, and leaves the others alone.
    daemon network 'ls /lib/netifd/proto >/run/protocols; rm -f /run/peers/*; reload_service' 'reload_service() {' 'cp /etc/config/network /run/used/' \
        'for new in $(grep -o "interface .wg[a-z0-9]*" /etc/config/network | cut -c12-); do [ -e /run/peers/$new ] || ifup $new; done' '}'
    # dnsmasq dies if two leases have the same address, and its script still exits 0.
    daemon dnsmasq 'cp /etc/config/dhcp /run/used/; ! grep "option ip " /etc/config/dhcp | sort | uniq -d | grep -q . || rm $state/up'
    daemon dropbear 'cp /etc/config/dropbear /run/used/'
    boot
}
program() { rm -f "$1"; { echo '#!/bin/sh'; cat; } | install /dev/stdin "$1"; }
# daemon NAME START [LINE...]: an enabled service.
daemon() { script "$1" 19 USE_PROCD=1 'start_service() {' procd_open_instance "procd_set_param command $1" "$2" '}' "${@:3}"; }
boot() { for name in network dnsmasq dropbear; do /etc/init.d/$name restart; done; }
# drain: procd reloads the started services for the events so far.
drain() {
    for name in $(sed s/dhcp/dnsmasq/ /run/queue); do [ ! -d "/run/procd/$name" ] || "/etc/init.d/$name" reload; done
    : >/run/queue
}
is_in_use() { cmp -s "/etc/config/$1" "/run/used/$1" || fail "/etc/config/$1 is not in use"; }
has_wireguard() { touch /lib/netifd/proto/wireguard.sh; boot; }
# admits PEER...: exactly these peers get in.
admits() { [ "$(grep -so 'key-of-[a-z]*' /run/peers/wg0 | cut -d- -f3 | xargs)" = "$*" ] || fail "the peers are not '$*': $(cat /run/peers/wg0)"; }
# vpn PEER... <<END: m.yaml has the interface wg0 with just these peers, a reload of the network, and the resources on standard input.
vpn() {
    {
        echo '- uci:'
        echo '    - network.wg0: {kind: interface, options: {proto: wireguard, listen_port: 51820}}'
        for peer; do echo "    - \"network.@wireguard_wg0[description=$peer]\": {options: {public_key: key-of-$peer}}"; done
        echo '    - "network.@wireguard_wg0": {purge: true}'
        echo '- service: [network: {on_change: reload, subscribe: ["uci#network.*"]}]'
        cat
    } | manifest
}
# opkg_with_wireguard: an opkg that installs wireguard-tools, with its protocol.
opkg_with_wireguard() {
    program /usr/bin/opkg <<'END'
case " $* " in
    *' install '*)
        touch /lib/netifd/proto/wireguard.sh
        printf 'Package: wireguard-tools\nVersion: 1-1\nStatus: install user installed\nArchitecture: all\n\n' >/usr/lib/opkg/status ;;
    *' status '* | *' info '*) cat /usr/lib/opkg/status ;;
esac
END
    rm -f /usr/bin/{apt-get,dnf}; install -D /dev/null /usr/lib/opkg/status
}
