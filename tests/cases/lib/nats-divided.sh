# A cluster of nats-servers, of which some can be cut off from the others while clients still reach all.
# Server N listens on 10.9.0.N:422N. `admin` may do everything, and `board` what the tutorial allows a machine.
. "$LIB/signed-fleet.sh"
. "$LIB/nats-admin.sh"
need ip curl jq

# context NAME USER URLS [MEMBERS]
context() { echo "{\"url\": \"$3\", \"user\": \"$2\", \"password\": \"x\"${4:+, $4}}" >~/.config/nats/context/"$1".json; }
# urls NUMBER...
urls() { local n all=(); for n; do all+=("10.9.0.$n:422$n"); done; (IFS=,; echo "${all[*]}"); }
# reports NUMBER PAGE FILTER: whether that server's monitor agrees.
reports() { curl -sf "10.9.0.$1:822$1/$2" | jq -e "$3" >/dev/null; }

# succeeds COMMAND...: as `ends 0`, but tries again while there is no leader. On a machine that stalls, healthy servers lose their routes too.
succeeds() { within 60 is_decided "$@" && [ "$code" = 0 ] || fail "$*: exit $code: $(grep -im1 error out.txt || tail -1 out.txt)"; }
is_decided() { "$@" >out.txt 2>&1; code=$?; [ $code != 1 ] || ! grep -qE 'temporarily unavailable|has no leader' out.txt; }
publishes() { succeeds ccm mesh publish FLEET --key /case/fleet.key "$@"; }

# cluster SIZE FAR: starts the servers. The first FAR of them are those that `divide` cuts off.
# $LISTEN and $PORT replace their address, $SERVER adds settings, and $CLUSTER adds settings of the cluster.
cluster() {
    local n routes=() enter
    size=$1 far=$2
    quietly ip netns add far; quietly ip link add name near type veth peer name far netns far
    ip addr add 10.9.0.9/24 dev near; ip addr add 10.9.1.2/24 dev near; ip -n far addr add 10.9.1.1/24 dev far
    ip link set near up; ip -n far link set far up; ip -n far link set lo up
    for n in $(seq "$size"); do routes+=("10.9.1.$((n > far ? 2 : 1)):622$n"); done
    for n in $(seq "$size"); do
        cat >"n$n.conf" <<END
server_name: n$n, host: "${LISTEN:-10.9.0.$n}", port: ${PORT:-422$n}, http: "10.9.0.$n:822$n", jetstream: {store_dir: store$n}
cluster: {name: c, ping_interval: "2s", listen: "${routes[n - 1]}", routes: [$(printf '"nats://%s",' "${routes[@]}")], $CLUSTER}
authorization: {users: [{user: admin, password: x}, {user: board, password: x, permissions: {publish: [
    "\$JS.API.DIRECT.GET.>", "\$JS.API.CONSUMER.CREATE.OBJ_FLEET.>", "\$JS.API.CONSUMER.MSG.NEXT.OBJ_FLEET.*"
    "\$JS.API.CONSUMER.DELETE.OBJ_FLEET.*", "\$KV.FLEET_STATUS.*"]}}]}
$SERVER
END
        enter=(); [ "$n" -gt "$far" ] || enter=(ip netns exec far)
        "${enter[@]}" ip addr add "10.9.0.$n/24" dev "$([ "$n" -gt "$far" ] && echo near || echo far)"
        "${enter[@]}" nats-server -c "n$n.conf" 2>"n$n.log" &
    done
    for n in $(seq "$size"); do within 60 reports "$n" healthz . || fail "setup: no cluster: $(tail -1 "n$n.log")"; done
}

# is_replicated STREAM...: waits until each server has all messages of these streams, and answers reads.
is_replicated() { for stream; do within 60 has_replicas "$stream" || fail "setup: $stream is not replicated"; done; }
has_replicas() {
    local n last=".account_details[].stream_detail[] | select(.name == \"$1\") | .state.last_seq"
    [ "$(for n in $(seq "$size"); do curl -sf "10.9.0.$n:822$n/jsz?streams=true" | jq "$last"; done | uniq -c | awk '{ print $1 }')" = "$size" ] || return
    for n in $(seq "$size"); do
        reports "$n" 'subsz?subs=true&limit=9999' "any(.subscriptions_list[]; .subject == \"\$JS.API.DIRECT.GET.$1\")" || return
    done
}

# divide: cuts the routes, and waits until the first server has noticed it, and the last one has new leaders.
divide() {
    ip -n far route add blackhole 10.9.1.2
    within 60 reports 1 routez "[.routes[]?.remote_name] | unique | length == $far - 1" || fail "setup: the routes stay"
    within 60 reports "$size" 'jsz?streams=true' \
        "[.meta_cluster, .account_details[].stream_detail[]?.cluster | .leader] | all(. > \"n$far\")" || fail "setup: no new leaders"
}
# steps_down: waits until the servers that were cut off no longer lead the cluster.
steps_down() {
    local n
    for n in $(seq "$far"); do within 60 reports "$n" jsz ".meta_cluster.leader != \"n$n\"" || fail "setup: n$n still leads"; done
}
rejoin() { ip -n far route del blackhole 10.9.1.2; }
has() { [ "$(cat /srv/revision)" = "$1" ]; }

# unaware_server: starts a server on port 4223 with the data of ./old. Its process is $unaware. It stands in for a server that has not
# noticed yet that it is cut off: such a one answers from its replica or not at all, by chance, and this one always does.
unaware_server() { cp -a old store4223; server_on 4223 --trace; unaware=$server; }
# agent_with_old_copy: an agent applies "one" from port 4222, and would prefer port 4223. That data is kept in ./old, and "two" is offered.
agent_with_old_copy() {
    context BOARD board 127.0.0.1:4223,127.0.0.1:4222
    server_on 4222; offer one; publishes
    kill "$server"; wait "$server"; cp -a store4222 old
    server_on 4222 --trace; agent 'interval: 1h' 'nats_context: BOARD'
    within 30 grep -q 'SUB .O.FLEET.M' 4222.log || fail "setup: the agent does not watch"
    offer two
}
