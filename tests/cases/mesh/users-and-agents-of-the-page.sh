# A single server, the contexts, the policy and the agents are set up with the very files of docs/fleet/setup.md.
# Right: the agents follow a roll-out and report, and each user can do what the page says, and no more.
# Tier: slow
. "$LIB/fleet-page.sh"
certificate
block 'text nats.conf' >nats.conf; block 'text server.conf' | sed '/^cluster/,$d' >server.conf
start_server server -a 127.0.0.1 -c server.conf
for user in admin fleet nas; do block "json $user" | sed 's|,tls://[^"]*||' >~/.config/nats/context/$user.json; done
cp ~/.config/nats/context/{admin,CCM}.json
for file in /etc/choria/ccm/{agent,policy}.yaml; do block "yaml $file" >$file; done
ccm bundle keygen -s fleet.key -p /etc/choria/ccm/keys/fleet.pub >/dev/null
ccm registration init >/dev/null
machines gw nas; runs true; publish --key fleet.key || fail "set-up: $(cat out.txt)"
agent() {
    mkdir -p /var/lib/ccm
    NATS_CONTEXT=$2 unshare --uts --mount sh -c \
        "hostname $1; mount -t tmpfs -o mode=755 none /run; mount -t tmpfs -o mode=700 none /var/lib/ccm; exec ccm agent" 2>$1.log &
}
agent gw fleet; agent nas nas
within 20 status || fail "not current: $(cat out.txt gw.log)"
runs 'hostname >>/srv/order'
publish --key fleet.key --batch 1 --wait 4m || fail "$(cat out.txt)"
[ "$(xargs </srv/order)" = 'gw nas' ] || fail "order: $(cat /srv/order)"
! grep Violation server.log || fail "an agent needs more than its user may do"

entry='--cluster c --service s --protocol http --port 80 --address 10.0.0'
ccm registration --context fleet watch >watch.txt 2>&1 &
ccm registration --context fleet create $entry.1 >out.txt 2>&1 && within 10 grep -q 10.0.0.1 watch.txt || fail "watch: $(cat out.txt watch.txt)"
subject=$(nats stream subjects REGISTRATION --names)
nats pub "${subject%.*}.x{{Count}}" '{}' --count 1100 >/dev/null 2>&1
ccm registration --context fleet query >out.txt 2>&1; shows 10.0.0.1

nats kv add SECRETS >/dev/null; for key in nas.password other; do nats kv put SECRETS $key 'data: {a: b}' >/dev/null; done
can() { "$@" >out.txt 2>&1 || fail "refused: $*: $(cat out.txt)"; }
cannot() {
    : >out.txt; env "$@" >out.txt 2>&1 &
    within 5 eval 'grep -q "Permissions Violation" out.txt || [ ! -e /proc/$! ]'
    kill $! 2>/dev/null; wait $!; shows 'Permissions Violation'
}
can ccm hiera parse --context nas kv://SECRETS/nas.password
can ccm apply --context fleet --noop --node nas obj://FLEET/nas.ccm
cannot ccm hiera parse --context nas kv://SECRETS/other
cannot ccm hiera parse --context fleet kv://SECRETS/nas.password
cannot ccm hiera parse --context fleet kv://FLEET_STATUS/gw
cannot ccm mesh publish FLEET --context fleet --key fleet.key
cannot ccm apply --context nas --noop --node gw obj://FLEET/gw.ccm --report-to kv://FLEET_STATUS
for subject in '_INBOX.>' '_NAS.>'; do cannot nats --context fleet sub "$subject"; done

publish --unsigned; within 20 eval '! status' || fail "an unsigned manifest is current"
[ "$(wc -l </srv/order)" = 2 ] || fail "an unsigned manifest was applied"
