# A board behind a slow line, in three network namespaces: this machine, the provider's router, and the board.
# The queue is in the router, so a server's TCP learns of it only by delay and loss.
. "$LIB/traffic.sh"
need tc nsenter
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
route add $SERVER via 198.51.100.1 congctl cubic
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
