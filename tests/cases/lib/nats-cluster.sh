# A cluster of three nats-servers n1 to n3 on the ports 4221 to 4223, and ways to break it.
need nats-server nats jq curl
. "$LIB/nats-admin.sh"
contexts=~/.config/nats/context
mkdir -p $contexts
# context NAME SERVER...: a context with these servers, in this order.
context() {
    local name=$1 urls; shift
    urls=$(printf '127.0.0.1:422%s,' "$@")
    echo "{\"url\": \"${urls%,}\"}" >$contexts/$name.json
}
context CCM 1 2 3
# start_member NUMBER FLAG...
start_member() {
    local n=$1; shift
    nats-server -a 127.0.0.1 -p 422$n -m 822$n -n n$n -js -sd store$n --cluster_name c --cluster nats://127.0.0.1:622$n \
        --routes nats://127.0.0.1:6221,nats://127.0.0.1:6222,nats://127.0.0.1:6223 "$@" 2>n$n.log &
    servers[n]=$!; disown
}
for n in 1 2 3; do start_member $n; done
for n in 1 2 3; do within 30 curl -sfo /dev/null 127.0.0.1:822$n/healthz || fail "setup: no cluster"; done

# finds_keeper STREAM: sets $keeper to the number of the server that leads the stream.
finds_keeper() { within 30 has_keeper "$1" || fail "setup: $1 has no leader"; }
has_keeper() { admin stream info "$1" -j; keeper=$(jq -er '.cluster.leader | ltrimstr("n")' answer.txt); }

# leads_all STREAM: makes the leader of the cluster that of the stream too. It is $leader then.
# The context NEAR begins with it, and FAR ends with it.
leads_all() {
    within 30 moves_leader "$1" || fail "setup: the leader of $1 does not move"
    context NEAR $leader $((leader % 3 + 1)) $(((leader + 1) % 3 + 1))
    context FAR $((leader % 3 + 1)) $(((leader + 1) % 3 + 1)) $leader
}
moves_leader() {
    leader=$(curl -s 127.0.0.1:8221/jsz | jq -r .meta_cluster.leader | tr -d n)
    has_keeper "$1" && [ "$keeper" = "$leader" ] && return
    nats --context CCM stream cluster step-down "$1" --preferred "n$leader" >/dev/null 2>&1
    return 1
}

# survives SIGNAL FUNCTION: calls the function again and again, with the context NEAR and with FAR,
# and the number of the call. Meanwhile the leader gets the signal. Every call must succeed.
survives() {
    local name workers=()
    for name in NEAR FAR; do repeats $2 $name & workers+=($!); done
    within 30 test -e NEAR.began -a -e FAR.began || fail "setup: $(cat failed)"
    kill -$1 ${servers[leader]}; touch signalled
    wait "${workers[@]}"
    [ ! -e failed ] || fail "$(cat failed)"
}
repeats() {
    local call=0 left=3 start
    while [ $left -gt 0 ]; do
        [ ! -e signalled ] || left=$((left - 1))
        start=$SECONDS
        $1 $2 $((++call)) >$2.txt 2>&1 || { echo "$2, call $call: $(tail -2 $2.txt)" >>failed; return; }
        [ $((SECONDS - start)) -lt 2 ] || echo "$2, call $call: $((SECONDS - start)) s"
        touch $2.began
    done
}

# mesh COUNT: a mesh of the machines m1, m2 and so on. `says TEXT` sets the file that they get.
mesh() {
    { echo machines:; for n in $(seq $1); do echo "  m$n: {address: 10.20.0.$n, modules: [motd]}"; done; } >mesh.yaml
    mkdir -p modules/motd
}
says() { echo "resources: [{file: {name: /srv/motd, ensure: present, content: $1}}]" >modules/motd/module.yaml; }

# entry COMMAND NUMBER ARGUMENT...: creates or removes an entry of the registry.
entry() { ccm registration $1 --cluster c --protocol http --service web --address 10.0.0.1 --port $2 "${@:3}"; }

# large_site NAME: stores a tarball of many chunks in the bucket FLEET.
large_site() {
    echo '- file: {name: /srv/firmware, ensure: present, source: firmware}' | manifest manifest.yaml
    head -c 2000000 /dev/urandom >firmware
    tar cf $1 manifest.yaml firmware
    admin object put FLEET $1 -f --no-progress
}
