# A daemon with `on_change: reload` leaves the site, together with a drop-in of its unit.
# Right: it is reloaded and keeps its process, although a changed unit otherwise restarts it.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/systemd.sh"
boot_with_journal; conf=/etc/systemd/system/uplink.service.d/site.conf
printf '%s\n' '[Service]' 'ExecStart=/bin/sleep 1000' 'ExecReload=/bin/touch /srv/reloaded' >/lib/systemd/system/uplink.service
systemctl start uplink || fail "setup: the service does not start"
revision <<END; applies
- file: [$conf: {content: "[Service]\nNice=1\n", parents: true}]
- service: [uplink: {on_change: reload, subscribe: ["file#$conf"]}]
END
process=$(systemctl show -P MainPID uplink)
revision_with; applies; gone $conf; there /srv/reloaded
[ "$(systemctl show -P MainPID uplink)" = "$process" ] || fail "the daemon was restarted"
