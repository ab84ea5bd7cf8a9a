# The three servers and the machines of docs/fleet/setup.md. With slow-line.sh, all commands and machines are behind its line.
. "$LIB/fleet-page.sh"
need curl jq nsenter
# follows INFO [NUMBER]: the commands of a console block must succeed. Each line of its output must be there, up to the second word.
follows() {
    local first second
    ends 0 ${BEHIND_LINE:-} sh -ec "$(commands "$@")"
    while read -r first second _; do shows "^ *$first +$second"; done < <(block "console $1" "$2" | grep -v '^\$')
}

certificate
for file in nats.conf server.conf; do block "text $file" >$file; done
# Each server has its own address, and its own /var/lib/nats, which is ./data/NUMBER from outside.
start() {
    mkdir -p "data/$1" /var/lib/nats
    unshare --mount sh -c "mount --bind data/$1 /var/lib/nats
        exec $(commands server | sed "s/n1/n$1/") -a $SERVERS$1 -m 8222 --cluster nats://$SERVERS$1:6222" 2>"n$1.log" &
    servers[$1]=$!
}
is_healthy() { curl -sf "$SERVERS$1:8222/healthz" >/dev/null && curl -s "$SERVERS$1:8222/jsz" | jq -e .meta_cluster.leader >/dev/null; }
start_all() {
    for n in 1 2 3; do start $n; done
    for n in 1 2 3; do within 60 is_healthy $n || fail "no cluster: $(tail -2 n$n.log)"; done
}
# A request can get lost during an election, and is better repeated than waited for.
has_replicas() { NATS_TIMEOUT=5s nats stream info "$1" --json | jq -e '.config.num_replicas == 3 and ([.cluster.replicas[].current] == [true, true])' >/dev/null; }
replicated() { for stream; do within 30 has_replicas "$stream" || fail "$stream lacks three replicas"; done; }

on() { nsenter -t "$(cat "$1.pid")" -m -u -n --wd=/case "${@:2}"; }
# install_machine NAME USER
install_machine() {
    mkdir -p "/run/$1"/{upper,work} /var/lib/ccm
    ${BEHIND_LINE:-} unshare --uts --mount sh -ec "hostname $1; mount -t overlay -o lowerdir=/etc,upperdir=/run/$1/upper,workdir=/run/$1/work overlay /etc
        for folder in /run /var/lib/ccm /root/.config/nats/context; do mount -t tmpfs -o mode=755 none \$folder; done
        rm /etc/nats/nats.key; cp fleet.pub /etc/choria/ccm/keys; echo \$\$ >$1.pid; exec sleep 9999" &
    within 10 test -s "$1.pid" || fail "setup: no machine $1"
    block "json $2" | on "$1" tee /root/.config/nats/context/CCM.json >/dev/null
    for file in /etc/choria/ccm/{policy,agent}.yaml; do block "yaml $file" | on "$1" tee $file >/dev/null; done
}
