# Accounts have `max_bytes_required`: one with little storage, one with a limit for each stream, one without limits.
# Right: the buckets and the registry are created with sizes that fit, and a size that the operator has set stays.
# Tier: slow
. "$LIB/mesh.sh"
cat >nats.conf <<'CONF'
jetstream: {store_dir: store, max_file_store: 1GB}
accounts: {
  small: {jetstream: {max_bytes_required: true, max_file: 8MB}, users: [{user: small, password: x}]}
  capped: {jetstream: {max_bytes_required: true, disk_max_stream_bytes: 1MB}, users: [{user: capped, password: x}]}
  large: {jetstream: {max_bytes_required: true}, users: [{user: large, password: x}]}
  free: {jetstream: enabled, users: [{user: free, password: x}]}
}
CONF
start_server server -a 127.0.0.1 -c nats.conf
has_size() { nats stream info "$1" --json >out.txt; shows "\"max_bytes\": $2,"; }
machines a; runs true
for account in small:2097152 capped:1048576 large:67108864 free:-1; do
    echo "{\"url\": \"nats://127.0.0.1:4222\", \"user\": \"${account%:*}\", \"password\": \"x\"}" >~/.config/nats/context/CCM.json
    ends 0 ccm mesh publish FLEET
    ends 0 ccm registration init
    for stream in OBJ_FLEET KV_FLEET_STATUS REGISTRATION; do has_size $stream "${account#*:}"; done
    applies obj://FLEET/a --node a --report-to kv://FLEET_STATUS
    ends 0 ccm mesh status FLEET
    nats stream edit REGISTRATION --max-bytes 500000 --force >/dev/null
    ends 0 ccm registration init --max-age 1h
    has_size REGISTRATION 500000
done
