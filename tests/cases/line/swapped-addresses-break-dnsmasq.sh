# Two lines swap the addresses of two machines. The lower line of the file changes first.
# Right: both fail, and dnsmasq still accepts the file.
. "$LIB/leases.sh"
{ lease 02 11; lease 01 12; } | manifest
refuses 4 duplicate
error=$(dnsmasq --test -C $LEASES 2>&1) || fail "the file is now invalid: $error"
