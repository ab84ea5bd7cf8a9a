# An account is removed and returns. Then another account gets its uid and its home on purpose.
# Right: the removal gives no warning, and each account owns that home.
. "$LIB/slips.sh"
manifest <<<'- user: [first: {}]'; applies; lacks level=WARN
number=$(id -u first)
manifest <<<'- user: [first: {ensure: absent}]'; applies; lacks level=WARN
manifest <<<'- user: [first: {}]'; applies
[ "$(stat -c %U /home/first)" = first ] || fail "the returning account has lost its home"
manifest <<<"- user: [first: {ensure: absent}, second: {uid: $number, home: /home/first}]"; applies
[ "$(stat -c %U /home/first)" = second ] || fail "a given uid is not used"
