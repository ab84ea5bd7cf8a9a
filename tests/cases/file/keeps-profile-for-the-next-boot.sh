# The last step in the workshop removes the profile in use, and writes that of the field. The board is switched off afterwards.
# Right: NetworkManager is not asked to read them, since that would end the connection.
. "$LIB/network-manager.sh"
board; printf '#!/bin/sh\necho "$*" >>/run/nm/calls\n' >/usr/local/bin/nmcli
manifest <<END
- file: [$PROFILE: {ensure: absent}, ${PROFILE%/*}/field.nmconnection: {content: "[connection]\nid=field\n", mode: "0600"}]
END
applies; [ ! -e $PROFILE ] || fail "the profile stays"
! grep -s load /run/nm/calls || fail "the profile in use is dropped"
