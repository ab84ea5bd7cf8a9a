# A unit is written, and its service is started in the same run, without a subscription.
# Right: the process has that unit, and nothing advises a subscription.
. "$LIB/app-unit.sh"
boot_with_journal
app_unit Environment=WORKERS=1 >app.service
manifest <<'EOF'
- file: [/etc/systemd/system/app.service: {source: app.service}]
- service: [app: {}]
EOF
applies; exits 1 grep -i subscri out.txt || fail "a needless warning"
has_workers() { inside grep -qzx WORKERS=1 "/proc/$(main_pid)/environ"; }
within 10 has_workers || fail "the process lacks the variable of its unit"
