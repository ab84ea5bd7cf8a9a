# One package replaces another, as chrony does with systemd-timesyncd. A library is removed, and so is its program, further down.
# Right: the run succeeds.
# Tier: slow
. "$LIB/apt-mirror.sh"
mirror; offer oldtime 1; offer newtime 1 'Conflicts: oldtime'; offer libtool1 1; offer uplink 1 'Depends: libtool1'; by_hand oldtime uplink
manifest <<<'- package: [newtime, libtool1: {ensure: absent}, uplink: {ensure: absent}]'
applies; [ "$(version_of newtime)" = 1 ] && [ -z "$(version_of oldtime)$(version_of uplink)" ] || fail "wrong packages"
