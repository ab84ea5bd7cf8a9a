# A package is `latest`, and the lists are a month old. The mirror has nothing new.
# Right: the first run asks the mirror, and the second does not.
# Tier: slow
. "$LIB/apt-mirror.sh"
mirror; offer tool 1; by_hand tool; date_lists '-30 days'; manifest <<<'- package: [tool: {ensure: latest}]'
: >/run/requests; stable; grep -q GET /run/requests || fail "the lists are not fetched"
: >/run/requests; stable; ! grep -q GET /run/requests || fail "the lists are fetched again"
