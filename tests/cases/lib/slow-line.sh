# A board behind a slow line, in three network namespaces: this machine, the provider's router, and the board.
# The queue is in the router, so a server's TCP learns of it only by delay and loss.
. "$LIB/traffic.sh"
need tc nsenter python3
SERVER=192.0.2.1 BOARD_ADDRESS=198.51.100.2 BEHIND_LINE='nsenter --net=/opt/board.net'
at_board() { $BEHIND_LINE "$@"; }
at_router() { nsenter --net=/opt/router.net "$@"; }
for name in router board; do touch /opt/$name.net; quietly unshare --net=/opt/$name.net ip link set lo up; done
quietly ip -batch - <<END
link add uplink type veth peer name servers netns /opt/router.net
link set uplink addrgenmode none gso_max_segs 1
link set uplink up
address add $SERVER/24 dev uplink
route add $BOARD_ADDRESS via 192.0.2.2 congctl cubic
END
quietly at_router ip -batch - <<END
link add line type veth peer name modem netns /opt/board.net
link set line addrgenmode none
link set line up
link set servers up
address add 192.0.2.2/24 dev servers
address add 198.51.100.1/24 dev line
END
quietly at_board ip -batch - <<END
link set modem addrgenmode none gso_max_segs 1
link set modem up
address add $BOARD_ADDRESS/24 dev modem
route add 192.0.2.0/24 via 198.51.100.1 congctl cubic
END
# forwards 0|1: whether the router passes packets on. With 0, they vanish without an answer.
forwards() { at_router sh -c "echo $1 >/proc/sys/net/ipv4/ip_forward"; }
quietly forwards 1

bytes() { at_board awk '$1 == "modem:" { print $2 + $10 }' /proc/net/dev; }
has_carried() { [ "$(bytes)" -ge "$1" ]; }
# slow KBIT: from now on, the line carries so many kbit/s in each direction.
slow() {
    local shape=(root tbf rate "$1kbit" burst 3000 latency 1s)
    at_router tc qdisc replace dev line "${shape[@]}" && at_board tc qdisc replace dev modem "${shape[@]}" || { echo "needs tbf"; exit 77; }
}
# far MILLISECONDS: from now on, a round trip takes so much longer. Few kernels have netem, so the router passes each packet through delay.py.
far() { echo $(($1 / 2)) >/opt/delay.new; mv /opt/delay.new /opt/delay; has_detour 2>/dev/null || add_detour; }
add_detour() {
    mkdir -p /dev/net; [ -e /dev/net/tun ] || mknod /dev/net/tun c 10 200
    at_router ip tuntap add detour mode tun || { echo "needs tun"; exit 77; }
    at_router python3 "$LIB/delay.py" detour /opt/delay &
    quietly at_router sh -ec 'for name in all detour; do echo 0 >/proc/sys/net/ipv4/conf/$name/rp_filter; done'
    quietly at_router ip -batch - <<END
link set detour addrgenmode none txqueuelen 10000
link set detour up
route add default dev detour table 1
rule add iif line table 1
rule add iif servers table 1
END
    within 10 has_detour || fail "setup: no delay"
}
has_detour() { at_router ip link show detour | grep -q LOWER_UP; }
# timed COMMAND...: runs the command, and prints its time.
timed() { local began=${EPOCHREALTIME/./}; "$@"; echo "${*:1:7}: $(((${EPOCHREALTIME/./} - began) / 1000)) ms"; }
# carries BYTES COMMAND...: the command transfers so many bytes, and may use 1.4 times as many.
carries() {
    local began=$SECONDS
    metered "${@:2}"
    echo "${*:2}: $used bytes, $((100 * used / $1))% of $1, in $((SECONDS - began)) s"
    [ "$used" -ge "$1" ] && [ "$used" -le $(($1 * 14 / 10)) ] || fail "$used bytes have crossed the line for $1"
}
# dies_after BYTES SECONDS COMMAND...: the line dies after so many further bytes. The command must then succeed within the time.
dies_after() {
    local mark=$(($(bytes) + $1)) job began
    "${@:3}" & job=$!
    within 200 has_carried $mark || fail "nothing is sent: $(cat out.txt)"
    forwards 0; began=$SECONDS
    wait $job || exit 1
    echo "after $((SECONDS - began)) s: $(grep -i error out.txt)"
    [ $((SECONDS - began)) -le $(($2 + PATIENCE)) ] || fail "the error takes $((SECONDS - began)) s"
    forwards 1
}
# pulls: from now on, ccm runs on the board.
pulls() { ccm() { at_board ccm "$@"; }; }
# distant_web: as `web` of downloads.sh, for the board.
distant_web() { need busybox; WEB=http://$SERVER:8080; quietly busybox httpd -p $SERVER:8080 -h www; }
# distant_nats [FLAG...]: as `server` of nats-server.sh, for the board, and with the bucket FLEET.
distant_nats() {
    start_server server -a $SERVER -js -sd store "$@"
    sed -i s/127.0.0.1/$SERVER/ ~/.config/nats/context/CCM.json
    quietly nats --context CCM object add FLEET
}
# wants_object FILE [FLAG...]: stores the file in FLEET. m.yaml downloads it to /srv/app.
wants_object() {
    quietly nats --context CCM object put FLEET "$@" -f --no-progress
    manifest <<<"- file: [/srv/app: {ensure: present, source: 'obj://FLEET/$1'}]"
}
