# On a router, runs replace an address of a set, a peer of WireGuard and a hosts file. Each reloads its service, as the cookbook does.
# Right: the new state is in force after the run, and the old state after its undo.
# Systems: openwrt
. "$CHECKOUT/tests/system/boards/lib.sh"
undoes() { ends 0 ccm undo --host board; says 'is undone'; }
# OpenWrt reloads services in the background for each interface that comes up.
settle() { holds "while pgrep -f 'rc[.]common|hotplug[-]call'; do sleep 1; done"; }

# admins HOST...: only these hosts of 192.0.2.0/24 may reach ssh from the WAN.
admins() {
    manifest <<END
- uci:
    - "firewall.@ipset[name=admins]": {options: {match: [src_ip], entry: [$(printf '192.0.2.%s, ' "$@")]}}
    - "firewall.@rule[name=Admin-SSH]": {options: {src: wan, proto: tcp, dest_port: 22, ipset: admins, target: ACCEPT}}
- service: [firewall: {on_change: reload, subscribe: ["uci#firewall.*"]}]
END
}
# lets_in HOSTS: exactly these hosts can log in from the WAN.
lets_in() {
    for host in 70 80 90; do
        CCM_SSH="$CCM_SSH -b 192.0.2.$host -o HostName=192.0.2.2" on "echo $host" 2>>wan.log
    done | xargs >let-in.txt
    has_text let-in.txt "$1"
}
address_of_a_set() {
    for host in 70 80 90; do ip address add "192.0.2.$host/24" dev tap1; done
    holds 'uci set network.wan.proto=static && uci set network.wan.ipaddr=192.0.2.2/24 && uci commit network && ifup wan'
    awaits 'ip address | grep 192.0.2.2/'; settle
    admins 70 80; applies --host board m.yaml; lets_in '70 80'
    admins 80 90; applies --host board --undoable m.yaml; lets_in '80 90'
    undoes; lets_in '70 80'
}

# peers NAME...: only these devices may use the tunnel.
peers() {
    manifest <<END
- uci:
    - network.wg0:
        kind: interface
        options: {proto: wireguard, private_key: "$(cat router.key)", listen_port: 51820, addresses: [10.9.0.1/24]}
$(for name; do echo "    - \"network.@wireguard_wg0[description=$name]\": {options: {public_key: \"$(cat "$name.pub")\"}}"; done)
    - "network.@wireguard_wg0": {purge: true}
- service: [network: {on_change: reload, subscribe: ["uci#network.*"]}]
END
}
# shakes_hands NAMES: exactly these devices complete a handshake. They are new interfaces on the router, since this machine may lack WireGuard.
shakes_hands() {
    awaits "ifstatus wg0 | grep '\"up\": true'"
    holds "router=$(cat router.pub) sh -e" <<'END'
has_handshake() { wg show "$1" latest-handshakes | grep -q '[1-9][0-9]*$'; }
for name in laptop tablet phone; do
    ip link add dev $name type wireguard
    wg set $name private-key /tmp/$name.key peer "$router" endpoint 127.0.0.1:51820 persistent-keepalive 25
    ip link set $name up
done
# The phone is always a peer, and has started last.
for try in $(seq 30); do sleep 1; ! has_handshake phone || break; done
echo $(for name in laptop phone tablet; do ! has_handshake $name || echo $name; ip link del dev $name; done)
END
    has_text board.txt "$1"
}
peer_of_wireguard() {
    on test -e /usr/bin/wg || fail "the tarball lacks wireguard-tools"
    for name in router laptop phone tablet; do
        holds "umask 077; wg genkey | tee /tmp/$name.key; wg pubkey </tmp/$name.key"
        head -n 1 board.txt >$name.key; tail -n 1 board.txt >$name.pub
    done
    peers laptop phone; applies --host board m.yaml; shakes_hands 'laptop phone'
    peers phone tablet; applies --host board --undoable m.yaml; shakes_hands 'phone tablet'
    undoes; shakes_hands 'laptop phone'
}

resolves() { busybox nslookup -type=a printer.lan 192.168.1.1 2>&1 | sed -n '/^Name:/,$s/^Address: //p' >address.txt; [ -s address.txt ]; }
printer_is() { within 30 resolves || fail "dnsmasq does not know the printer"; has_text address.txt "$1"; }
hosts_file() {
    settle
    holds 'echo 192.168.1.40 printer >>/etc/hosts && /etc/init.d/dnsmasq reload'; printer_is 192.168.1.40
    on 'for pid in $(pidof dnsmasq); do cat /proc/$pid/mounts; done' | grep -q ' /etc/hosts ' || fail "the tarball has no jail for dnsmasq"
    manifest <<'END'
- file: [/etc/hosts: {content: "127.0.0.1 localhost\n192.168.1.41 printer\n"}]
- service: [dnsmasq: {on_change: reload, subscribe: ["file#/etc/hosts"]}]
END
    applies --host board --undoable m.yaml; printer_is 192.168.1.41
    undoes; printer_is 192.168.1.40
}

parts hosts_file address_of_a_set peer_of_wireguard
