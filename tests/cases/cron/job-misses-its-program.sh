# Installs scripts in /usr/local/bin, before and after their jobs, which call them by name. The same commands work in `exec`.
# Right: the jobs run.
. "$LIB/empty-cron.sh"
manifest <<'END'
- file: [/usr/local/bin/backup: {mode: "0755", content: "#!/bin/sh\necho done\n"}]
- cron:
    - backup: {schedule: "@reboot", command: "backup >/srv/log 2>&1"}
    - report: {schedule: "@reboot", user: nobody, command: "nice report 100% >/tmp/report 2>&1"}
- file: [/usr/local/bin/report: {mode: "0755", content: "#!/bin/sh\necho $1\n"}]
END
applies; stable
cron -f &
within 20 test -s /srv/log -a -s /tmp/report || fail "cron has not started a job"
has_text /srv/log 'done'; has_text /tmp/report 100%
