# A role has a file for each share, and its service subscribes to `file#*`. One share leaves the data.
# Right: the service is reloaded, as it is for `ensure: absent`.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/systemd.sh"
boot_with_journal; mkdir /srv/shares
printf '%s\n' '[Service]' 'ExecStart=/bin/sleep 1000' "ExecReload=/bin/sh -c 'echo \$(ls /srv/shares) >/srv/served'" >/lib/systemd/system/files.service
systemctl start files || fail "setup: the service does not start"
manifest role.yaml <<'END'
- file: ["/srv/shares/{{ Item }}": {each: "{{ Data.shares }}", content: x}]
- service: [files: {on_change: reload, subscribe: ["file#*"]}]
END
shares() { revision <<<"- apply: [role.yaml: {data: {shares: [$1]}}]"; applies; }
shares 'music, payroll'; shares music
has_text /srv/served music; stable
