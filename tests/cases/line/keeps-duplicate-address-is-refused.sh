# One line gives a new machine an address that another keeps.
# Right: the line fails, and the file stays valid.
. "$LIB/leases.sh"
lease 03 11 | manifest
refuses 4 duplicate; ends 0 dnsmasq --test -C $LEASES
