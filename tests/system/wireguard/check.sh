# Runs the function $STEP at the end of a boot. The mesh has the hub gw, and attic and boat behind NAT.
# Only the boot starts this machine's interface. boat sends nothing but its keepalives and answers.
cd /opt/test || exit
trap '[ $? = 0 ] || { wg show; journalctl -b -o cat -u wg-quick@mesh0; }' EXIT

set_up() {
    umask 077
    for name in gw attic boat; do mkdir $name; wg genkey | tee $name/mesh0.key | wg pubkey >$name.pub; done
    cat >mesh.yaml <<END
machines:
  gw: {address: 10.20.0.1, wireguard: {public_key: "$(cat gw.pub)", endpoint: "192.0.2.1:51820", listen_port: 51820, hub: true}}
  attic: {address: 10.20.0.2, wireguard: {public_key: "$(cat attic.pub)", nat: true}}
  boat: {address: 10.20.0.3, wireguard: {public_key: "$(cat boat.pub)", nat: true}}
END
    for name in gw attic boat; do ccm mesh render $name mesh/wireguard >$name/mesh0.conf; done
    become gw
    systemctl enable --no-reload wg-quick@mesh0
}

as_hub() {
    check_as gw
    # The same packets are lost without forwarding, so they did pass through the hub.
    sysctl -q -w net.ipv4.ip_forward=0
    ip netns exec attic ping -c 1 -W 2 10.20.0.3 | grep ' 0 received'
    ip link delete mesh0
    become boat
}

behind_nat() {
    check_as boat
    [ "$(sysctl -n net.ipv4.ip_forward)" = 0 ]
}

# become NAME: sets this machine up for its next boot.
become() { cp "$1/mesh0.key" /etc/wireguard/; ccm mesh apply --node "$1"; }

# check_as NAME: starts the other machines. attic must reach boat, and a run must find nothing to change or to warn of.
check_as() {
    systemctl is-active wg-quick@mesh0
    ip -oneline link show type wireguard | grep mesh0
    for name in gw attic boat; do
        if [ $name = "$1" ]; then ip netns attach $name $$; else ip netns add $name; fi
    done
    connect attic 192.0.2.2
    connect boat 192.0.2.3
    for name in gw attic boat; do
        [ $name = "$1" ] || ip netns exec $name sh -ec "mount --bind $name /etc/wireguard; wg-quick up mesh0"
    done
    timeout 300 ip netns exec attic sh -c 'until ping -c 1 -W 5 10.20.0.3; do sleep 1; done'
    ccm mesh apply --node "$1" --detailed-exitcodes >out.txt 2>&1 && ! grep level=WARN out.txt || { cat out.txt; exit 1; }
}

# connect NAME ADDRESS: links a machine to gw.
connect() {
    printf '%s\n' "link add $1 up type veth peer name lan netns $1" "address add 192.0.2.1 peer $2 dev $1" | ip -n gw -batch -
    printf '%s\n' 'link set lan up' "address add $2 peer 192.0.2.1 dev lan" | ip -n "$1" -batch -
}

"$STEP"
echo '== passed'
