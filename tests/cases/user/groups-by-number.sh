# The user names a further group by its number, as `group` and `usermod -G` allow.
# Right: the account joins that group, and `only_groups` leaves it there.
manifest <<'END'
- group: [media: {gid: 4711}]
- user: [player: {groups: [4711], only_groups: true}]
- user: [player: {groups: [media]}]
END
ends 0 ccm check m.yaml; applies --noop m.yaml; applies; stable
[ "$(id -nG player)" = 'player media' ] || fail "$(id player)"
manifest <<<'- user: [player: {groups: [47120]}]'
refuses 4 'group 47120 does not exist'
