# The blocks of docs/fleet/setup.md. Its servers n1 to n3 have the addresses ${SERVERS}1 to ${SERVERS}3.
. "$LIB/mesh.sh"
need openssl
PAGE=/checkout/docs/fleet/setup.md
: "${SERVERS:=127.0.0.}"
for n in 1 2 3; do echo "$SERVERS$n n$n.nats.example.net" >>/etc/hosts; done
# block INFO [NUMBER]: the first block with this info string, or a later one.
block() { awk -v fence="\`\`\`$1" -v number="${2:-1}" '/^```/ { inside = $0 == fence && ++seen == number; next } inside' $PAGE; }
# commands INFO [NUMBER]: the commands of a console block, without their output.
commands() { block "console $1" "$2" | sed -n 's/^\$ //p; /^    /p'; }
certificate() { quietly sh -ec "$(commands certificate)"; mkdir -p /etc/nats; cp nats.pem nats.key /etc/nats; }
