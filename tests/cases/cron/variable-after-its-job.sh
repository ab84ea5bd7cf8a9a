# A `line` puts MAILTO above the job that an earlier `cron` has written.
# Right: nothing warns, the second run changes nothing, and the job gets the variable.
. "$LIB/empty-cron.sh"
manifest <<'END'
- cron: [backup: {schedule: "@reboot", command: "printenv MAILTO >/srv/log"}]
- line: [/etc/cron.d/backup: {line: MAILTO=ops, before: "^@"}]
END
applies; ! grep -q resource-conflict out.txt || fail "$(cat out.txt)"
stable
cron -f &
within 20 test -s /srv/log || fail "cron has not started the job"
has_text /srv/log ops
