# Starts a daemon that systemd keeps restarting, one that cannot start, and one that a later command stops.
# Right: the first two fail and are still enabled; the third is no failure.
. "$LIB/systemd.sh"
boot_systemd
unit loop.service '[Service]' 'ExecStart=/bin/sh -c "until rm /case/die; do sleep 0.05; done; exit 1"' Restart=always '[Install]' WantedBy=multi-user.target
unit broken.service '[Service]' Type=exec ExecStart=/missing '[Install]' WantedBy=multi-user.target
unit brief.service '[Service]' 'ExecStart=/bin/sleep 900'
echo 'touch /case/die; until [ "$(systemctl show -P NRestarts loop)" -gt 0 ]; do sleep 0.05; done' >crash
manifest <<EOF
- service: [loop: {enable: true, health_checks: [command: sh /case/crash]}, broken: {enable: true}, brief: {ensure: running}]
- exec: {name: systemctl stop brief}
EOF
fails_with 'loop failed'
grep -q 'Failed Resources: 2' out.txt || fail "$(grep failed out.txt)"
systemctl -q is-enabled loop && systemctl -q is-enabled broken || fail "not enabled"
