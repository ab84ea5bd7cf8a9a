# The data gives no key, and `only_keys` would remove the only key of the machine. cron or the agent applies the manifest.
# Right: the resource fails, as it does with --host, and the login still works.
. "$LIB/local-sshd.sh"
server
manifest <<<'- user: [root: {only_keys: true, authorized_keys: "{{ Data.keys }}"}]'; echo 'data: {keys: []}' >>m.yaml
ccm apply m.yaml >out.txt 2>&1; code=$?
logs_in || fail "locked out, with exit $code"
[ $code = 4 ] || fail "exit $code"
