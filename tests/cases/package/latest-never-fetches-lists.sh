# A package is `latest`, without `refresh`. The lists are a month old, and the mirror has a new version.
# Right: ccm fetches the lists, as it does for "*", and upgrades.
# Tier: slow
. "$LIB/apt-mirror.sh"
mirror; offer tool 1; by_hand tool; date_lists '-30 days'; offer tool 2
manifest <<<'- package: [tool: {ensure: latest}]'
applies; [ "$(version_of tool)" = 2 ] || fail "latest is stable at version $(version_of tool)"
