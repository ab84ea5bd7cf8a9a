# Writes a job of one line into /etc/cron.d, without a line end. Debian's cron ignores that file.
# Right: the resource fails, and the job runs once it has a line end.
. "$LIB/empty-cron.sh"
job() { manifest <<<"- file: [/etc/cron.d/backup: {content: \"@reboot root touch /srv/done$1\"}]"; }
job; refuses 4 'no line end' m.yaml
! crontab -n /etc/cron.d/backup 2>/dev/null || fail "cron needs no line end"
job '\n'; applies
cron -f &
within 20 test -e /srv/done || fail "cron has not started the job"
