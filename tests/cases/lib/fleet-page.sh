# The blocks of docs/fleet/setup.md. Its servers n1 to n3 have the addresses 127.0.0.1 to 127.0.0.3.
. "$LIB/mesh.sh"
need openssl
PAGE=/checkout/docs/fleet/setup.md
for n in 1 2 3; do echo "127.0.0.$n n$n.nats.example.net" >>/etc/hosts; done
# block INFO [NUMBER]: the first block with this info string, or a later one.
block() { awk -v fence="\`\`\`$1" -v number="${2:-1}" '/^```/ { inside = $0 == fence && ++seen == number; next } inside' $PAGE; }
# commands INFO [NUMBER]: the commands of a console block, without their output.
commands() { block "console $1" "$2" | sed -n 's/^\$ //p; /^    /p'; }
certificate() { quietly sh -ec "$(commands certificate)"; mkdir -p /etc/nats; cp nats.pem nats.key /etc/nats; }
