# Jobs call a program by its whole path, and one of /usr/bin by its name. ccm 0.10.0 has written their lines.
# Right: these lines stay as they are.
. "$LIB/empty-cron.sh"
install /bin/true /usr/local/bin/backup; install /bin/true /usr/local/bin/find
echo '30 2 * * * root /usr/local/bin/backup' >/etc/cron.d/backup; echo '30 3 * * * root find /srv -empty' >/etc/cron.d/prune
manifest <<'END'
- cron:
    - backup: {schedule: "30 2 * * *", command: /usr/local/bin/backup}
    - prune: {schedule: "30 3 * * *", command: find /srv -empty}
END
applies; stable
grep -qx '30 2 \* \* \* root /usr/local/bin/backup' /etc/cron.d/backup && ! grep -q PATH /etc/cron.d/* || fail "$(cat /etc/cron.d/*)"
