# Many small boards side by side, each with a real agent, and with its own /etc, /root, /run, state and program.
# Their server is a nats-server with TLS, client certificates and a login by nkey.
need nats-server nats openssl age busybox dnsmasq pgrep
. "$LIB/timer.sh"
export -f steer_watchers
CONF=/etc/choria/ccm

# servers: starts NATS, a web server and a name server, and makes the files that all boards have.
servers() {
    mkdir -p ~/.config/nats/context www /opt/bin /var/lib/ccm common/{etc/choria/ccm/{keys,facts.d},root/.config/nats/context,state,srv,bin}
    local name conf=common$CONF
    for name in tls other-tls; do
        quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $name.key -out $name.pem -subj /CN=fleet \
            -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1,DNS:hosts.test,DNS:dns.test
    done
    for name in fleet other; do
        quietly nats auth nkey gen user --output $name.nk
        quietly age-keygen -o $name.age
        quietly ccm bundle keygen -s $name.key -p $name.pub
    done
    echo "jetstream {store_dir: store}, tls {cert_file: tls.pem, key_file: tls.key, ca_file: tls.pem, verify: true, timeout: 60}
        authorization {timeout: 60, users: [{nkey: $(command nats auth nkey show fleet.nk)}]}" >nats.conf
    nats-server -a 127.0.0.1 -c nats.conf 2>server.log & listens 4222
    busybox httpd -p 127.0.0.1:8080 -h www
    quietly dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --bind-interfaces --listen-address=127.0.0.53 --local=/test/ --host-record=dns.test,127.0.0.1
    echo '{"url": "nats://127.0.0.1", "nkey": "/case/fleet.nk", "ca": "/case/tls.pem", "cert": "/case/tls.pem", "key": "/case/tls.key"}' >~/.config/nats/context/CCM.json
    echo '{"url": "nats://hosts.test", "nkey": "~/login.nk", "ca": "~/ca.pem", "cert": "~/client.pem", "key": "~/client.key"}' >common/root/.config/nats/context/CCM.json
    cp fleet.nk common/root/login.nk; cp tls.pem common/root/ca.pem; cp tls.pem common/root/client.pem; cp tls.key common/root/client.key
    cp fleet.pub $conf/keys; cp fleet.age $conf/identity
    echo 'require_signature: true' >$conf/policy.yaml
    echo 'max_size: 1G' >$conf/undo.yaml
    echo 'bucket: FLEET' >$conf/facts.yaml; echo '{"room": 1}' >$conf/facts.json; echo 'rack: 2' >$conf/facts.d/rack.yaml
    echo 'data: {site: berlin}' >$conf/data.yaml
    printf '%s\n' 'manifests: ["obj://{{ Facts.bucket }}/{{ Facts.host.info.hostname }}.ccm"]' 'report: kv://FLEET_STATUS' \
        "external_data_url: $CONF/data.yaml" >$conf/agent.yaml
    cp -L /etc/{passwd,group,os-release} common/etc
    echo 'hosts: files dns' >common/etc/nsswitch.conf; echo '127.0.0.1 localhost hosts.test' >common/etc/hosts
    echo 'nameserver 127.0.0.53' >common/etc/resolv.conf; echo '::sysinit:/bin/true' >common/etc/inittab
    cp /usr/local/bin/ccm program
    # The buckets are created once, before the boards publish side by side.
    (board first; offer one) || exit
}

# jwt_server: starts a second NATS server, whose login is login.creds. The operator's context for it is JWT.
jwt_server() {
    local -x XDG_DATA_HOME=/case/auth
    local store=$XDG_DATA_HOME/nats/nsc/stores/fleet jwt
    quietly nats auth operator add fleet
    quietly nats auth account add boards --defaults --jetstream --js-disk 1GB --js-memory 1MB
    quietly nats auth user add board boards --defaults --credential login.creds
    {
        echo "jetstream {store_dir: jwt-store}, operator: $store/fleet.jwt, authorization {timeout: 60}, resolver: MEMORY, resolver_preload {"
        for jwt in "$store"/accounts/*/*.jwt; do
            echo "$(cut -d. -f2 "$jwt" | tr _- /+ | base64 -d 2>/dev/null | sed 's/.*"sub":"\([^"]*\).*/\1/'): \"$(<"$jwt")\""
        done
        echo '}'
    } >jwt.conf
    nats-server -a 127.0.0.1 -p 4223 -c jwt.conf 2>jwt-server.log & listens 4223
    echo '{"url": "nats://127.0.0.1:4223", "creds": "/case/login.creds"}' >~/.config/nats/context/JWT.json
    (export NATS_CONTEXT=JWT; board second; offer one) || exit
}

# board NAME: makes the files of a board, and enters their folder. It holds the operator's site too.
board() {
    name=$1 signer=/case/fleet.key recipient=$(age-keygen -y /case/fleet.age) version=0
    cp -a common "$name" && cd "$name" && ln ../program bin/ccm && mkdir site || fail "setup: $name"
    echo "$name" >etc/hostname; echo "machines: {$name: {manifest: site}}" >mesh.yaml
}

# offer TEXT [RESOURCE...]: publishes a revision that writes TEXT, which is encrypted, into /srv/revision.
offer() {
    echo "data: {text: $1}" | age -r "$recipient" >site/text.age
    printf -- '- %s\n' 'file: {name: /srv/revision, ensure: present, content: "{{ Data.text }}"}' "${@:2}" | manifest site/manifest.yaml
    echo '  secrets: [text.age]' >>site/manifest.yaml
    if [ -n "$by_http" ]; then
        quietly ccm bundle create site --key "$signer" --node "$name" --counter $((++version)) -o "../www/$name.ccm"
        # The server's tags have the time in seconds, and the size.
        touch -d "@$version" "../www/$name.ccm"
    else
        # One operator publishes at a time.
        quietly flock /case/nats.conf ccm mesh publish FLEET --key "$signer"
    fi
}
has() { [ "$(cat srv/revision 2>/dev/null)" = "$1" ]; }

# boot [WRAPPER...]: cuts the power, and starts the board: the host name, the hook of an open trial, the agent.
# The name is $given, or else that of /etc/hostname, or else $default. No trial runs out of time until `any` is written to `timer`.
boot() {
    power_off; echo none >timer; : >>agent.log
    DEFAULT=${default:-localhost} GIVEN=$given unshare --mount --uts --pid --fork --kill-child --mount-proc bash -c '
        for pair in etc:/etc root:/root state:/var/lib/ccm srv:/srv bin:/opt/bin; do mount --bind "${pair%:*}" "${pair#*:}" || exit; done
        mount -t tmpfs -o mode=755 none /run
        unset HOME NATS_CONTEXT
        hostname "$DEFAULT"; [ ! -e /etc/hostname ] || hostname -F /etc/hostname; [ -z "$GIVEN" ] || hostname "$GIVEN"
        eval "$(grep -rhIos "/[^ :=]* undo --boot" /etc | head -n 1)"
        "$@" /opt/bin/ccm agent &
        while :; do steer_watchers "$(<timer)" 2>/dev/null; sleep 0.3; done' init "$@" >>agent.log 2>&1 &
    power=$!
}
power_off() {
    [ -n "$power" ] || return 0
    local init
    init=$(pgrep -P "$power")
    kill -KILL "${init:-$power}"; wait "$power"; power=
} 2>/dev/null
