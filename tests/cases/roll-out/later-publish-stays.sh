# During a staged roll-out, another clone publishes a fix, reverts, or prunes a machine, in a signed and an unsigned fleet.
# Right: the roll-out stops with an error, even with --max-failed, and the later publish stays.
# Tier: slow
. "$LIB/two-publishers.sh"
server
for _ in signed unsigned; do
    starts_with a b; rolls_out; meanwhile 'a b' fix --only b; reports a good
    finishes 1 'somebody else has changed obj://FLEET/b'; gets b fix

    # The revert does not write to b, which still has that revision.
    starts_with a b; rolls_out --max-failed 1; meanwhile 'a b' one
    finishes 1 'somebody else has changed obj://FLEET/a'; gets a one; gets b one

    rolls_out --pause 1h; reports a good; meanwhile a two --prune
    finishes 1 'somebody else has removed obj://FLEET/b'
    ends 0 nats object ls FLEET --names; exits 1 grep '^b' out.txt || fail "b is back"

    has_no_unused_chunks
    quietly nats stream rm OBJ_FLEET -f; rm -rf /var/lib/ccm; KEY=()
done
