# The user logs in as root with a key, and locks root's password. The sshd has no PAM, as on Alpine, so it would refuse the key too.
# Right: the resource fails, as with `only_keys`, and the login still works.
. "$LIB/local-sshd.sh"
server no
manifest <<<'- user: [root: {locked: true}]'
ccm apply --host box m.yaml >out.txt 2>&1; code=$?
ssh box true 2>/dev/null || fail "locked out, with exit $code"
[ $code = 4 ] || fail "exit $code"
