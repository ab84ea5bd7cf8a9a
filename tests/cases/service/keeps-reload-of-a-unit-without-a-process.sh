# A firewall's unit has no process, and its stop removes all rules. It has `on_change: reload`, and its drop-in changes.
# Right: it is reloaded, and never stopped.
. "$LIB/systemd.sh"
boot_with_journal
printf '%s\n' '[Service]' Type=oneshot RemainAfterExit=yes ExecStart=/bin/true 'ExecReload=/bin/touch /run/reloaded' \
    'ExecStop=/bin/touch /run/flushed' >/lib/systemd/system/filter.service
manifest <<'EOF'
- file: [/etc/systemd/system/filter.service.d/site.conf: {content: "[Service]\nTimeoutSec=30\n", parents: true}]
- service: [filter: {on_change: reload, subscribe: ["file#/etc/systemd/system/filter.service.d/*"]}]
EOF
applies; sed -i s/=30/=60/ m.yaml; applies
[ -e /run/reloaded ] && [ ! -e /run/flushed ] || fail "no reload, or a stop"
