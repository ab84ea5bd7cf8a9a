# Trials that lock an operator out or change the network.
. "$LIB/timer.sh"

# operator: a second network namespace at the other end of the link `lan`. This machine is 192.0.2.2; the operator
# is 203.0.113.5, behind the router 192.0.2.1. `reachable [SECONDS]` is true while the operator can connect to port 22.
operator() {
    need ip nsenter busybox
    ip netns add operator && ip link add lan type veth peer name lan netns operator || { echo "needs veth"; exit 77; }
    printf '%s\n' 'link set lo up' 'link set lan up' 'address add 192.0.2.1/24 dev lan' 'address add 203.0.113.5/32 dev lo' \
        'route replace 192.0.2.2 dev lan src 203.0.113.5' | ip -n operator -batch -
    mkdir www && echo here >www/index.html && busybox httpd -p 22 -h www
}
address() { ip link set lan up && ip address add 192.0.2.2/24 dev lan && ip route add default via 192.0.2.1; }
reachable() { ip -n operator neighbour flush all; nsenter --net=/run/netns/operator timeout "${1:-60}" busybox wget -qO /dev/null http://192.0.2.2:22/ 2>/dev/null; }
cut_off() { ! reachable 2; }
is_last() { ccm history --json | grep -o '"state": *"[a-z]*"' | tail -1 | grep -q "$1"; }

# comes_back: m.yaml locks the operator out, nobody confirms, and the trial is undone in full.
comes_back() {
    within 15 reachable || fail "setup: no connection"
    hold_timers; ends 0 ccm apply --confirm-within 7s m.yaml
    within 5 cut_off || fail "setup: the change locks nobody out"
    release_timers
    within 60 is_last undone || fail "the trial is not undone"
    within 15 reachable || fail "still locked out, and the history says: $(ccm history | tail -3)"
    ccm history >history.txt && ! grep -q 'in part' history.txt || fail "the history says: $(cat history.txt)"
}

# on_trial COMMAND [FLAG...]: runs a shell command in a trial. Only the saved network can take it back.
on_trial() {
    echo "$1" >change.sh
    manifest <<<"- exec: [change: {command: sh -e $PWD/change.sh, undo: 'true'}]"
    applies --confirm-within 5m "${@:2}" m.yaml
}
# is_taken_back VIEW COMMAND: the command changes what the function VIEW prints, and the undo of its trial brings that back.
is_taken_back() {
    "$1" >before.txt
    on_trial "$2"
    "$1" >during.txt
    exits 1 cmp -s before.txt during.txt || fail "setup: '$2' changes nothing"
    ends 0 ccm undo
    "$1" | diff before.txt - || fail "after '$2'"
}
