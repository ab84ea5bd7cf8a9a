# There are more reports than one direct read of the server returns, and a few seconds pass.
# Right: their age still comes from the server.
# Tier: slow
. "$LIB/mesh.sh"; server
machines a; runs true; publish || fail "set-up: $(cat out.txt)"
reports a good '"interval":1'
nats pub '$KV.FLEET_STATUS.m{{Count}}' '{}' --count 1100 >/dev/null 2>&1
sleep 4.2
exits 1 status && shows '^a +silent +[0-9a-f]{8} +[0-9]+[sm]' || fail "an old report is current"
