# The file of dnsmasq has a wrong line, and below it two machines with one address. Three resources add a line and repair both.
# Right: the old duplicate fails none of them.
. "$LIB/leases.sh"
sed -i -e '1i bogus' -e 's/10.0.0.12/10.0.0.11/' $LEASES
{ echo "- line: [$LEASES: {pattern: ^bogus, line: bogus-priv}]"; lease 03 13; lease 02 12; } | manifest
applies; ends 0 dnsmasq --test -C $LEASES
