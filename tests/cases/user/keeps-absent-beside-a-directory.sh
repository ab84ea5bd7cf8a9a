# A site removes local accounts, now that a directory service has their names.
# Right: the local account goes, and the next run changes nothing.
# Tier: slow
. "$LIB/directory-service.sh"
useradd -M -u 1500 -N member; directory_account 5001
manifest <<<$'- user: [member: {ensure: absent}]\n- group: [team: {ensure: absent}]'
applies; stable; [ "$(id -u member)" = 5001 ] || fail "member has the number $(id -u member)"
