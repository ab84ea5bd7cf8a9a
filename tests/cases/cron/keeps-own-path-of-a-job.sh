# Adds a job to a file of /etc/cron.d that sets its own PATH for another job.
# Right: both jobs get that PATH.
. "$LIB/empty-cron.sh"
printf '%s\n' PATH=/opt/app/bin:/usr/bin:/bin '@reboot root echo $PATH >/srv/old' >/etc/cron.d/app
manifest <<<"- cron: [app: {schedule: '@reboot', command: 'printenv PATH >/srv/new'}]"
applies; stable
cron -f &
within 20 test -s /srv/old -a -s /srv/new || fail "a job has not run"
has_text /srv/old /opt/app/bin:/usr/bin:/bin; has_text /srv/new /opt/app/bin:/usr/bin:/bin
