# Real NATS servers on loopback, and the context CCM for the one on port 4222.
need nats-server
mkdir -p ~/.config/nats/context
echo '{"url": "nats://127.0.0.1:4222"}' >~/.config/nats/context/CCM.json

# start_server NAME FLAG...: starts nats-server with these flags, and waits until it is ready. Its process is $server, and its log is NAME.log.
start_server() {
    : >"$1.log"
    nats-server "${@:2}" 2>>"$1.log" & server=$!
    within 60 grep -q 'Server is ready' "$1.log" || fail "setup: $(tail -1 "$1.log")"
}
# server: a server with JetStream on port 4222. Its data is in ./store.
server() { start_server 4222 -a 127.0.0.1 -js -sd store; }
# server_on PORT [FLAG...]: a server with JetStream on this port. Its data is in ./storePORT.
server_on() { start_server "$1" -a 127.0.0.1 -p "$1" -js -sd "store$1" "${@:2}"; }
