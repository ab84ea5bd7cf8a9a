# Debian's cron, without the jobs of this machine.
need cron
rm -f /etc/cron.d/* /var/spool/cron/crontabs/*; : >/etc/crontab
