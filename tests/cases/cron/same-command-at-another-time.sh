# A crontab runs a command at noon, and the manifest adds the same command at night.
# Right: the line of noon stays, also when the job is removed, and nothing warns of it.
. "$LIB/slips.sh"
need cron crontab busybox
noon='0 12 * * * /usr/bin/backup'
manifest <<<'- cron: [backup: {schedule: "30 2 * * *", command: /usr/bin/backup}]'
quietly crontab - <<<"$noon"
applies; lacks level=WARN
[ "$(crontab -l)" = "$noon" ] || fail "the crontab has: $(crontab -l)"

# The cron of OpenWrt has both jobs in one table.
quietly crontab -r
rm -rf /etc/cron.d /usr/sbin/cron; mkdir -p /etc/crontabs; ln -sf "$(command -v busybox)" /usr/sbin/crond
echo "$noon" >/etc/crontabs/root
applies; [ "$(grep -c /usr/bin/backup /etc/crontabs/root)" = 2 ] || fail "not two jobs"
manifest <<<'- cron: [backup: {ensure: absent}]'
applies; has_text /etc/crontabs/root "$noon"
