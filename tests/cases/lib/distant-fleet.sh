# The fleet of docs/fleet/setup.md. Its machines and its operator are behind a line, and ask a name server across that line.
. "$LIB/slow-line.sh"
SERVERS=192.0.2.1
. "$LIB/fleet-cluster.sh"
need dnsmasq
# nats-server makes no route to an address of its own interfaces, so these are only local routes.
for n in 1 2 3; do quietly ip route add local $SERVERS$n dev lo; done
grep nats.example.net /etc/hosts >names; sed -i /nats.example.net/d /etc/hosts
rm -f /etc/resolv.conf; echo "nameserver $SERVER" >/etc/resolv.conf
quietly dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --addn-hosts=/case/names --local=/example.net/ --user=root
start_all
block 'json admin' >~/.config/nats/context/CCM.json
mkdir modules/files
for file in mesh.yaml modules/files/module.yaml; do block "yaml $file" >$file; done

# starts_fleet: publishes the manifests, and starts the agents until both are current.
starts_fleet() {
    timed follows admin
    install_machine gw fleet; install_machine nas nas
    for name in gw nas; do on $name ccm agent 2>$name.log & done
    timed all_current
}
all_current() { within 120 at_board ccm mesh status FLEET >out.txt 2>&1 || fail "not current: $(cat out.txt; tail -n 2 nas.log)"; }
# rolls_out PORT: a new revision reaches nas, which keeps it after its trial.
rolls_out() {
    block 'yaml modules/files/module.yaml' | sed "s/8080/$1/" >modules/files/module.yaml
    timed follows rollout
    has_text <(on nas cat /etc/files.conf) "port=$1"
    on nas ccm history >history.txt
    [ "$(grep -c ' kept ' history.txt)" = $((++revisions + 1)) ] || fail "no trial was kept: $(cat history.txt)"
}
revisions=0

# follows_tutorial: the fleet starts and takes a revision. A run from cron works, and so do a secret, a registration and a watch.
follows_tutorial() {
    local revision
    starts_fleet
    at_board ccm mesh status FLEET --watch >watch.txt 2>&1 &
    within 30 grep -qs '^nas  *current' watch.txt || fail "watch: $(cat watch.txt)"
    rolls_out 8081
    revision=$(awk '$1 == "nas" { print $3 }' out.txt)
    within 30 grep -q "nas  *current  *$revision" watch.txt || fail "the watch misses revision $revision: $(cat watch.txt)"
    exits 1 grep -E 'ERROR|error|Could not|cannot' watch.txt gw.log nas.log || fail "a request has failed"

    on nas cp fleet.pub /etc/fleet.pub
    timed ends 0 on nas env PATH=/usr/bin:/bin sh -c "$(block 'text /etc/cron.d/ccm' | cut -d' ' -f7-)"
    follows admin 2
    manifest <<'END'
- file:
    - /srv/password:
        ensure: present
        content: "{{ kvGet('SECRETS', 'nas.password') }}"
        register_when_stable: [{cluster: prod, service: files, protocol: http, address: 10.20.0.2, port: 80}]
END
    on nas rm /etc/choria/ccm/policy.yaml
    for _ in 1 2; do timed ends 0 on nas ccm apply m.yaml --registration-destination jetstream; done
    has_text /srv/password correct-horse
    timed ends 0 on gw ccm registration query; shows 10.20.0.2
}
