# An account with a running process is removed with its home. The same run adds a group and an administrator.
# Right: the account goes with a warning, and neither new account gets its number. Without a process, nothing warns.
. "$LIB/slips.sh"
need setpriv pgrep pkill
start() {
    manifest <<<'- user: [leaver: {}]'; applies; old=$(id -u leaver)
    setpriv --reuid "$old" --regid "$old" --clear-groups sleep infinity &
    within 5 pgrep -u "$old" >/dev/null || fail "setup: no process"
}
leaver='user: [leaver: {ensure: absent, remove_home: true}]'
start
printf -- '- %s\n' "$leaver" 'group: [team: {}]' 'user: [joiner: {groups: [sudo, team]}]' | manifest; echo '  strict: true' >>m.yaml
warns processes --noop m.yaml; warns processes; has "$old"
exits 1 id leaver || fail "the account stays"
id joiner >id.txt && exits 1 grep -w "$old" id.txt || fail "the new account has the number of the process: $(cat id.txt)"
stable; lacks level=WARN

start
ends_them="exec: [end: {provider: shell, command: 'pkill -KILL -U $old; while pgrep -r S,R,D -U $old; do sleep 0.1; done'}]"
printf -- '- %s\n' "$ends_them" "$leaver" 'user: [next: {}]' | manifest; applies; lacks level=WARN
[ "$(id -u next)" = "$old" ] || fail "a number that nothing has is skipped"

# The processes of root are not those of a second name for root.
echo 'toor:x:0:0::/root:/bin/sh' >>/etc/passwd
manifest <<<'- user: [toor: {ensure: absent}]'; applies; lacks level=WARN
