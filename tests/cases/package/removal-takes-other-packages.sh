# The user removes a library. A program that somebody has installed by hand needs it.
# Right: the resource fails, names the program, and removes nothing.
# Tier: slow
. "$LIB/apt-mirror.sh"
mirror; offer libtool1 1; offer uplink 1 'Depends: libtool1'; by_hand uplink
manifest <<<'- package: [libtool1: {ensure: absent}]'
refuses 4 'manually installed uplink'
[ "$(version_of uplink)$(version_of libtool1)" = 11 ] || fail "a package is gone"
