# Three servers with TLS and `no_advertise` share one host name, so their greetings say nothing about peers. The first loses its peers.
# Right: a machine that may not ask for stream info gets the new revision, and a revert reaches the cluster.
# Tier: slow
. "$LIB/nats-divided.sh"
need openssl
quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.pem -subj /CN=server -days 90 \
    -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:all.test,DNS:rest.test
# With one name, all servers need the same port.
PORT=4222 CLUSTER='no_advertise: true' SERVER='tls: {cert_file: tls.pem, key_file: tls.key, timeout: 60}' cluster 3 1
printf '10.9.0.%s.test\n' '1 all' '2 all' '3 all' '2 rest' '3 rest' >>/etc/hosts; echo 'multi on' >/etc/host.conf
# The resolver puts the address with the longest common prefix first. So that the order stays, all have the same source.
for n in 2 3; do ip route replace local 10.9.0.$n dev near src 10.9.0.9 table local; done
ca='"ca": "/case/tls.pem"'
context CCM admin all.test "$ca"; context BOARD board all.test "$ca"; context REST admin rest.test "$ca"
offer good; publishes --replicas 3
is_replicated OBJ_FLEET
divide
steps_down
offer bad; publishes --context REST
clients() { curl -sf 10.9.0.1:8221/varz | jq .total_connections; }
before=$(clients)
applies obj://FLEET/a.ccm --context BOARD; has bad || fail "the machine has read the old revision"
[ "$(clients)" -gt "$before" ] || fail "setup: the isolated server is not the first address"
exits 1 grep Violation n?.log || fail "a request was refused"
offer good; publishes; shows 'a.ccm published'
applies obj://FLEET/a.ccm --context REST; has good || fail "the cluster keeps the bad revision"
