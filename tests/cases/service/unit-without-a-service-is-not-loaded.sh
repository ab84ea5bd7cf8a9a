# A manifest changes the drop-in of a running unit, and has no `service`.
# Right: systemd has read the drop-in, so the next start uses it.
. "$LIB/app-unit.sh"
boot_systemd
app_unit >/lib/systemd/system/app.service; quietly systemctl start app
manifest <<<'- file: [/etc/systemd/system/app.service.d/site.conf: {content: "[Service]\nEnvironment=WORKERS=4\n", parents: true}]'
applies; has_text <(systemctl show -P Environment app) WORKERS=4
