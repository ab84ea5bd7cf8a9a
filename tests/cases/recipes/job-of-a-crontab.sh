# The cookbook leaves a cron job to the example of its type. On a used machine, root's crontab has that job already.
# Right: the run warns that the job is there twice, and the crontabs stay.
. "$LIB/recipes.sh"
used_machine

recipe reference/cron cron
follow crontab
holds grep -q '^30 2 \* \* \* root /usr/local/bin/backup' /etc/cron.d/backup
changed_only 'added /etc/cron.d/backup' 'added /var/lib/ccm?(/cron|/cron/backup)'
