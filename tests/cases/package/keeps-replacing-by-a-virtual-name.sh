# Two packages conflict only through a name that both provide, as the daemons for the time do.
# Right: the wanted one replaces the other.
# Tier: slow
. "$LIB/apt-mirror.sh"
mirror; for name in oldtime newtime; do offer $name 1 'Provides: clock' 'Conflicts: clock'; done; by_hand oldtime
manifest <<<'- package: [newtime]'
applies; [ "$(version_of newtime)" = 1 ] && [ -z "$(version_of oldtime)" ] || fail "wrong packages"
