# A trial moves to another known network. Its own `undo` moves back.
# Right: the last profile that is activated is the old one.
. "$LIB/network-manager.sh"
board; printf '#!/bin/sh\n[ "$2" != up ] || echo "$3" >/run/nm/network\n' >/usr/local/bin/nmcli
manifest <<<'- exec: [nmcli connection up guest: {undo: nmcli connection up home}]'
applies m.yaml --confirm-within 10m; grep -qx guest /run/nm/network || fail "setup: no move"
ends 0 ccm undo; grep -qx home /run/nm/network || fail "the undo ends in the network of the trial"
