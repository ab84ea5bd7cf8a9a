# A service with `on_change: reload` subscribes to its configuration and its drop-in. Only the configuration changes.
# Right: the service is reloaded, and keeps its process.
. "$LIB/app-unit.sh"
boot_with_journal
app_unit 'ExecReload=/bin/touch /run/reloaded' >/lib/systemd/system/app.service
manifest <<'EOF'
- file:
    - /etc/app.conf: {content: "port 443\n"}
    - /etc/systemd/system/app.service.d/site.conf: {content: "[Service]\nEnvironment=WORKERS=1\n", parents: true}
- service:
    - app: {on_change: reload, subscribe: ["file#/etc/app.conf", "file#/etc/systemd/system/app.service.d/*"]}
EOF
applies; before=$(main_pid)
sed -i s/443/8443/ m.yaml; applies
[ -e /run/reloaded ] && [ "$(main_pid)" = "$before" ] || fail "no reload, or a restart"
