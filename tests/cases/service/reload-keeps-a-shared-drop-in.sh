# A service with `on_change: reload` subscribes to a drop-in for all services, or for all with its prefix.
# Right: the process runs with the new drop-in.
# Tier: slow
. "$LIB/app-unit.sh"
boot_systemd
app_unit >/lib/systemd/system/app-web.service; quietly systemctl start app-web
main_pid() { systemctl show -P MainPID app-web; }
for directory in service.d app-.service.d; do
    manifest <<EOF
- file: [/etc/systemd/system/$directory/site.conf: {content: "[Service]\nEnvironment=FROM=$directory\n", parents: true}]
- service: [app-web: {on_change: reload, subscribe: ["file#/etc/systemd/system/$directory/site.conf"]}]
EOF
    applies; within 10 runs_with FROM=$directory || fail "the process lacks the drop-in of $directory"
done
