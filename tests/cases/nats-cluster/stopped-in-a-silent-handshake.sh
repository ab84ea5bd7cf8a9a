# A NATS server greets, and then does not answer the TLS handshake. The run gets TERM.
# Right: it ends within three seconds, since the agent promises five. It does not wait for the timeout of the handshake.
need python3 openssl
quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.pem -subj /CN=server \
    -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1
mkdir -p ~/.config/nats/context; echo '{"url": "tls://127.0.0.1:4222", "ca": "/case/tls.pem"}' >~/.config/nats/context/CCM.json
python3 "$DATA/silent-server.py" 4222 'INFO {"version": "2.12.1", "headers": true, "max_payload": 1048576, "tls_required": true}' >server.txt &
within 30 grep -qs listening server.txt || fail "setup: no server"
manifest <<<"- file: [/srv/a: {ensure: present, content: \"{{ kvGet('A', 'b') }}\"}]"
handshakes() { grep -c received server.txt; }
has_new_handshake() { [ "$(handshakes)" -gt "$1" ]; }
# A stall lets the handshake time out, and only causes another attempt. A run that ignores the signal is late each time.
stops_in_time() {
    local before run; before=$(handshakes)
    ccm apply m.yaml >out.txt 2>&1 & run=$!
    within 30 has_new_handshake "$before" || fail "setup: no handshake"
    kill $run; wait $run
    case $? in
        143) grep -qE 'runtime=([0-9.]+ms|[0-2](\.[0-9]+)?s) .*the run was interrupted' out.txt ;;
        4) false ;;
        *) fail "the run has crashed: $(tail -n 2 out.txt)" ;;
    esac
}
within 30 stops_in_time || fail "TERM does not end the handshake: $(grep -i -m1 error out.txt)"
