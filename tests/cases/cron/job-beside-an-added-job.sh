# Somebody adds a job to the one-line file that ccm has written. The very next run removes ccm's job, or changes its command.
# Right: ccm's old job goes, and the added job stays. If ccm cannot tell the two apart, it removes neither.
need cron
job() { manifest <<<"- cron: [backup: {$1}]"; }
other='0 5 * * * root /usr/bin/copy-offsite'
written() { rm -f /etc/cron.d/backup; job 'schedule: "0 2 * * *", command: /usr/bin/save-etc'; applies; }
has_jobs() { grep -v '^#' /etc/cron.d/backup >jobs.txt; has_text jobs.txt "$(printf '%s\n' "$@")"; }
for place in "\$a" 1i; do
    written; sed -i "$place $other" /etc/cron.d/backup
    job 'ensure: absent'; ends 2 ccm apply --noop --detailed-exitcodes m.yaml
    applies; stable; has_jobs "$other"
done
written; echo "$other" >>/etc/cron.d/backup
job 'schedule: "0 2 * * *", command: /usr/bin/save-all'; applies; stable
has_jobs '0 2 * * * root /usr/bin/save-all # ccm backup' "$other"

written; echo '0 9 * * * root /usr/bin/save-etc' >>/etc/cron.d/backup
job 'ensure: absent'; stable; has_jobs '0 2 * * * root /usr/bin/save-etc' '0 9 * * * root /usr/bin/save-etc'
grep -q 'does not manage' out.txt || fail "no warning of the jobs that stay"
written; printf '%s\n' MAILTO=ops "$other" >/etc/cron.d/backup
job 'ensure: absent'; stable; has_jobs MAILTO=ops "$other"
