# Writes a unit, forgets its [Install] section, and enables it. No boot will start it.
# Right: the resource fails in each run, and names that section. A later file may make another unit want it.
# Tier: slow
. "$LIB/systemd.sh"
boot_systemd
manifest <<'EOF'
- file: [/etc/systemd/system/exporter.service: {content: "[Service]\nExecStart=/bin/sleep infinity\n"}]
- service: [exporter: {enable: true}]
EOF
refuses 4 '[Install]'; refuses 4 '[static-unit]'
sed 's/enable: true/&, allow_warnings: [static-unit]/' m.yaml >allowed.yaml; stable allowed.yaml
echo '    - file: [/etc/systemd/system/multi-user.target.d/site.conf: {content: "[Unit]\nWants=exporter.service\n", parents: true}]' >>m.yaml
applies; stable
