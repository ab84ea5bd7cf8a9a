# A trial drops an administrator, a file and a line, and adds a file. Nobody confirms it. Then it is tried again, and confirmed.
# Right: all comes back with its record, so the old revision has nothing to do or to say, and the retry retires the same things.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/admins.sh"
. "$LIB/timer.sh"
need systemctl
server_without_logins; echo '127.0.0.1 localhost' >/srv/hosts
TO=old.yaml revision <<END; applies old.yaml
- user: [$(admin ann), $(admin bob)]
- line: [/srv/hosts: {line: 127.0.0.2 shop}]
$(files old)
END
revision <<<"- user: [$(admin ann)]"$'\n'"$(files new)"
is_new() { keeps_out bob; lacks_sudo bob; gone /srv/old; there /srv/new; has_text /srv/hosts '127.0.0.1 localhost'; }
cp /var/lib/ccm/sites record

hold_timers; applies --confirm-within 3s m.yaml; is_new
release_timers; within 9 no_watcher || fail "the trial does not end"
lets_in bob; has_sudo bob; has_text /srv/old old; gone /srv/new; quietly grep -q shop /srv/hosts
quietly cmp record /var/lib/ccm/sites
stable old.yaml; exits 1 grep 'no longer managed' out.txt || fail "the record has a thing of the trial"

hold_timers; applies --confirm-within 10m m.yaml; ends 0 ccm confirm; is_new
lets_in ann; has_sudo ann; stable
