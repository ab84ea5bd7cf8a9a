# Enables units without [Install] that start anyway: one of a package, one with a timer, and one that another unit wants.
# Right: the run succeeds.
# Tier: slow
. "$LIB/systemd.sh"
boot_systemd
printf '[Service]\nExecStart=/bin/sleep infinity\n' | tee /lib/systemd/system/guest-agent.service >/etc/systemd/system/helper.service
unit job.service '[Service]' Type=oneshot ExecStart=/bin/true
unit job.timer '[Timer]' OnCalendar=daily '[Install]' WantedBy=timers.target
unit app.service '[Unit]' Wants=helper.service '[Service]' 'ExecStart=/bin/sleep infinity' '[Install]' WantedBy=multi-user.target
manifest <<'END'
- service:
    - guest-agent: {enable: true}
    - helper: {enable: true}
    - app: {enable: true}
    - job: {enable: true, ensure: unmanaged}
    - job.timer: {enable: true}
END
applies; stable
systemctl -q is-enabled app && systemctl -q is-active guest-agent || fail "nothing was done"
