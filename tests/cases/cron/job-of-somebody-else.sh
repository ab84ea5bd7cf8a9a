# The file /etc/cron.d/NAME has one line, with another command.
# Right: ccm keeps a backup and warns. It changes its own job without either.
. "$LIB/repository.sh"
need cron
job() { manifest <<<"- cron: [backup: {schedule: '$1', command: '$2'}]"; }
echo '@daily root rsync -a /home /mnt' | tee old >/etc/cron.d/backup
job @daily 'rsync -a /srv /mnt'
applies --noop m.yaml; says 'replaces another job'
applies; says 'is kept in /var/lib/ccm/backups/'; stable; hides 'another job'
job @hourly 'restic backup'; applies; hides 'another job'
rm -r /var/lib/ccm/cron; job @weekly 'restic backup'; applies; hides 'another job'
cat /var/lib/ccm/backups/* | cmp - old || fail "the backups are not just the old job"
