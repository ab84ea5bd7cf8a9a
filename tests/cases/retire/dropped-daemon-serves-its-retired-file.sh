# A role adds a share to a daemon that the machine had before. The role leaves the site, and the daemon stays.
# Right: the daemon is reloaded once, as a dropped ssh server is, and goes on running.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/systemd.sh"
boot_with_journal; mkdir /srv/shares; touch /srv/shares/music
printf '%s\n' '[Service]' 'ExecStart=/bin/sleep 1000' "ExecReload=/bin/sh -c 'echo \$(ls /srv/shares) >/srv/served'" >/lib/systemd/system/files.service
systemctl start files || fail "setup: the service does not start"
revision <<'END'; applies
- file: [/srv/shares/payroll: {content: x}]
- service: [files: {on_change: reload, subscribe: ["file#/srv/shares/payroll"]}]
END
revision <<<'- file: [/srv/mark: {content: x}]'; applies
gone /srv/shares/payroll; has_text /srv/served music
systemctl -q is-active files || fail "the daemon has stopped"
