# The crontab of a router has a job. A manifest takes it over, with the same schedule and command.
# Right: that line becomes the job, and crond reads it once. All other lines and comments stay.
. "$LIB/slips.sh"
need busybox
busybox --list | grep -qx crond || need busybox-static
rm -rf /etc/cron.d /usr/sbin/cron; mkdir -p /etc/crontabs; ln -sf "$(command -v busybox)" /usr/sbin/crond
table=/etc/crontabs/root; report='0 5 * * 0 /usr/bin/report'; marked='0 0 * * * /usr/bin/backup -q # ccm backup'
job() { manifest <<<"- cron: [backup: {$1}]"; }
# turns BEFORE AFTER: the lines before the report, in the format of printf's %b.
turns() {
    printf '%b\n%s\n' "$1" "$report" >$table; cp $table before
    applies --noop m.yaml; cmp -s before $table || fail "the dry run has written"
    applies; has_text $table "$(printf '%b\n%s' "$2" "$report")"; stable
}
# reads COUNT: crond finds that many jobs at midnight before the report. It logs a digit for each hour of a job.
reads() {
    : >crond.log; crond -f -l 0 -c /etc/crontabs -L "$PWD/crond.log" &
    within 10 grep -qxE '0{5}10{18}' crond.log || fail "crond has not read the table: $(cat crond.log)"
    kill $!; wait $!
    has_text <(grep -cxE '10{23}' crond.log) "$1"
}

job 'schedule: "@daily", command: /usr/bin/backup -q'
turns '#Ansible: backup\n0 0 * * * /usr/bin/backup -q' "#Ansible: backup\n$marked"
turns '@daily /usr/bin/backup -q' "$marked"
turns '0 0 * * * /usr/bin/backup -q\r' "$marked"
turns '0 0 * * * /usr/bin/backup -q # nightly' "# nightly\n$marked"
spellings='0 0 * * * /usr/bin/backup -q\n 00\t00  * * *\t/usr/bin/backup  -q '
printf '%b\n%s\n' "$spellings" "$report" >$table; reads 2
turns "$spellings" "$marked"; reads 1
# An earlier release has added the job beside the line. The job stays below its variables.
turns "0 0 * * * /usr/bin/backup -q\nMAILTO=ops\n$marked" "MAILTO=ops\n$marked"

# These lines are not the job.
printf '%s\n' '#0 0 * * * /usr/bin/backup -q' '0 0 * * * /usr/bin/backup -q -v' "${marked% *} other" | tee before >$table
echo '0 0 * * * /usr/bin/backup -q' | tee theirs >/etc/crontabs/daemon
applies; has_text $table "$(cat before; echo "$marked")"
cmp -s theirs /etc/crontabs/daemon || fail "the crontab of another user has changed"

# An undo brings the line back. An adopted job changes and goes like any other.
printf '%s\n' '0  0 * * * /usr/bin/backup -q' "$report" | tee before >$table
applies --undoable m.yaml; ends 0 ccm undo; cmp -s before $table || fail "after the undo: $(cat $table)"
job 'ensure: absent'; stable
job 'schedule: "@daily", command: /usr/bin/backup -q'; applies
job 'schedule: "0 3 * * *", command: /usr/bin/backup'; applies; has_text $table "$(printf '%s\n' '0 3 * * * /usr/bin/backup # ccm backup' "$report")"
job 'ensure: absent'; applies; has_text $table "$report"

# Two equal jobs of one manifest take the line only once.
manifest <<<"- cron: [one: {schedule: '0 5 * * sun', command: /usr/bin/report}, two: {schedule: '0 5 * * 7', command: /usr/bin/report}]"
applies; has_text <(grep -o '#.*' $table | xargs) '# ccm one # ccm two'; has_text <(wc -l <$table) 2; stable
