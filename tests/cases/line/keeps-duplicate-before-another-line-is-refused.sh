# One line gives a new machine an address that another keeps. A right line follows.
# Right: the first fails, the second is written, and the file stays valid.
. "$LIB/leases.sh"
{ lease 03 11; lease 04 14; } | manifest
refuses 4 duplicate; ends 0 dnsmasq --test -C $LEASES; grep -q ':04,10.0.0.14' $LEASES || fail "the right line is missing"
