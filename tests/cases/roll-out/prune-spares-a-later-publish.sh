# A roll-out with --prune lacks b and c. Meanwhile another clone publishes for c, and adds d.
# Right: b is removed, c and d stay, and the roll-out ends with an error.
. "$LIB/two-publishers.sh"
server; starts_with a b c
record a; rolls_out --prune; meanwhile 'a b c d' fix --only c,d; reports a good
finishes 1 'somebody else has changed obj://FLEET/c.ccm'; gets c fix; gets d fix
ends 0 nats object ls FLEET --names; exits 1 grep '^b' out.txt || fail "b was not removed"
has_no_unused_chunks
