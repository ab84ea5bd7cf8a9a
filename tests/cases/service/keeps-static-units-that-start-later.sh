# Enables units without [Install]. Their timer or wanting unit is not loaded yet, or not even written.
# Right: neither the run nor its dry run objects, and a converged run asks systemd nothing more.
# Tier: slow
. "$LIB/systemd.sh"
need strace; boot_systemd
for name in job kiosk helper; do unit $name.service '[Service]' 'ExecStart=/bin/sleep infinity'; done
passes() { for flag in --noop ''; do applies $flag m.yaml; exits 1 grep static-unit out.txt || fail "$(cat out.txt)"; done; }
unit job.timer '[Timer]' OnBootSec=1h '[Install]' WantedBy=timers.target
ends 0 ccm ensure service job --enable
unit graphical.target '[Unit]' Wants=kiosk.service
manifest <<<'- service: [kiosk: {enable: true}]'; passes
ends 0 inside strace -f -qq -e trace=execve -o calls.txt ccm apply m.yaml
grep -q '"is-active"' calls.txt && exits 1 grep '"show"' calls.txt || fail "a converged run starts: $(cat calls.txt)"
manifest <<'EOF'
- service: [helper: {enable: true}]
- file: [/etc/systemd/system/later.target: {content: "[Unit]\nWants=helper.service\n"}]
EOF
passes
