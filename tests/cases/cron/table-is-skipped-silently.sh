# Writes files into /etc/cron.d with various names, modes and owners. Debian's cron skips some of them.
# Right: a resource fails exactly if cron does not start its job.
. "$LIB/empty-cron.sh"
# job EXIT NAME [PROPERTIES]
job() {
    manifest <<<"- file: [/etc/cron.d/$2: {content: \"@reboot root touch /srv/$2\n\"${3:+, $3}}]"
    ends "$1" ccm apply m.yaml; [ "$1" = 0 ] || grep -q unread-drop-in out.txt || fail "$2 fails for another reason"
}
job 4 backup.cron; job 4 group 'mode: "0664"'; job 4 all 'mode: "0646"'; job 4 owner 'owner: nobody'
job 0 private 'mode: "0600"'; job 0 program 'mode: "0755"'; job 0 staff 'group: nogroup'
ln -s linked.cron /etc/cron.d/link; job 0 linked.cron
manifest <<<'- file: [/etc/crontab: {content: "@reboot root touch /srv/table\n", mode: "0664"}]'; refuses 4 unread-drop-in
# These are skipped on purpose.
job 0 backup.disabled
manifest <<<'- file: [/etc/cron.d/notes.rst: {content: "No jobs here.\n", mode: "0664"}]'; applies; rm /etc/cron.d/notes.rst
started() { [ "$(cd /srv && echo *)" = "$1" ]; }
cron -f & cron=$!
within 20 started 'linked.cron private program staff' || fail "cron has started: $(ls /srv)"
kill $cron; wait $cron; rm -f /run/crond.* /srv/* /etc/cron.d/*

# With -l, cron reads other names.
echo 'EXTRA_OPTS="-l"' >>/etc/default/cron; job 0 example.org-backup
cron -f -l &
within 20 started example.org-backup || fail "cron -l skips the job"
