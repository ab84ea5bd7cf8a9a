# The power may fail while --root installs a package. The card then boots without another run of ccm.
# Right: at that moment, the card has its own resolv.conf.
# Tier: slow
. "$LIB/debian-card.sh"
offer pump <<<'touch /began; until [ -e /go ]; do sleep 0.2; done'
manifest <<<'- package: [{pump: {ensure: present}}]'
ccm apply --root card m.yaml >out.txt 2>&1 & run=$!
has_begun() { [ -e card/began ] || ! kill -0 $run 2>/dev/null; }
within 30 has_begun || fail "the script of the package does not start"
seen=$(cat card/etc/resolv.conf 2>&1); touch card/go
wait $run && [ -e card/began ] || fail "the package was not installed"
[ "$seen" = 'nameserver 127.0.0.3' ] || fail "the card had: $seen"
