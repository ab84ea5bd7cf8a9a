# With fail_on_error, a selected resource fails after a selected file has changed. Its subscriber is in a role that the run does not reach.
# Right: the run stops, and the next whole run refreshes. With --undo-on-failure the file comes back. Unselected failures stop nothing.
echo old >/srv/conf
manifest daemon.yaml <<<'- exec: [touch /srv/reloaded: {refreshonly: true, subscribe: ["file#/srv/conf"]}]'
manifest <<'END'
- file: [/srv/conf: {ensure: present, content: new}]
- exec: [test -e /srv/repaired: {}]
- apply: [daemon.yaml: {}]
- file: [/srv/last: {ensure: present}]
END
echo '  fail_on_error: true' >>m.yaml
refuses 4 failed m.yaml --select 'file#*' --select 'exec#test*' --undo-on-failure
has_text /srv/conf old
refuses 4 Terminating m.yaml --select 'file#*' --select 'exec#test*'
[ ! -e /srv/last ] || fail "the run has gone on after the failure"
applies m.yaml --select 'file#/srv/last'
[ -e /srv/last ] && [ ! -e /srv/reloaded ] || fail "the selected run has left $(ls /srv)"
grep -q 'exec#touch /srv/reloaded is not selected' out.txt || fail "the waiting refresh is not named"
touch /srv/repaired; applies
[ -e /srv/reloaded ] || fail "the refresh is lost"
