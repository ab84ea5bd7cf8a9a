# The operator has given the stream of the registry a size limit and a description, and then shortens the age.
# Right: only the age changes.
. "$LIB/nats-server.sh"
need nats jq
server
ccm registration init --max-age 1d >/dev/null
nats --context CCM stream edit REGISTRATION --max-bytes 5000000 --description 'all "web" servers' -f >/dev/null || fail "setup: no change"
ccm registration init --max-age 30s >out.txt 2>&1 || fail "$(cat out.txt)"
found=$(nats --context CCM stream info REGISTRATION -j | jq -c '.config | [.max_age / 1e9, .max_bytes, .description]')
[ "$found" = '[30,5000000,"all \"web\" servers"]' ] || fail "the settings are $found"
