# The agent fails to change a resource whose health check is OK. Another resource only becomes healthy late.
# Right: rounds of checks register the second one, and the first one only after a run that works.
. "$LIB/nats-server.sh"
server
quietly ccm registration init
resource() {
    echo "- exec: {name: $1, command: $2, health_checks: [command: $3],"
    echo "    register_when_stable: [{cluster: c, protocol: http, service: $1, address: 127.0.0.1, port: 80, priority: 1}]}"
}
{ resource broken /bin/false /bin/true; resource slow /bin/true "/bin/test -e /case/up"; } | manifest
echo '{manifests: [/case/m.yaml], health_check_interval: 1s, registration: jetstream}' >agent.yaml
ccm agent --config agent.yaml 2>log &
has() { ccm registration query --json | grep -q "$1"; }
within 30 grep -q 'Applied the manifest' log || fail "no run: $(cat log)"
touch up
within 30 has slow || fail "a service that became healthy is not registered"
! has broken || fail "a resource that failed is registered"
sed -i s/false/true/ m.yaml
within 30 has broken || fail "the repaired resource is not registered"
