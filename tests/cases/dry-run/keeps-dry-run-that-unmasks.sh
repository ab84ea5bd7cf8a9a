# A masked service has `mask: false`, or an earlier command unmasks it.
# Right: the dry run succeeds.
. "$LIB/app-unit.sh"
boot_with_journal
app_unit >/lib/systemd/system/app.service; quietly systemctl mask app
manifest <<<'- service: [app: {enable: true, mask: false}]'; applies --noop m.yaml
manifest <<'EOF'
- exec: [systemctl unmask app: {}]
- service: [app: {enable: true}]
EOF
applies --noop m.yaml
