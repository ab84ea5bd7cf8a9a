# A daemon logs its password and dies. Its service has a health check.
# Right: the failure does not show the password.
# Tier: slow
. "$LIB/secret-data.sh"
. "$LIB/slips.sh"
. "$LIB/systemd.sh"
boot_with_journal
printf '%s\n' '[Service]' 'ExecStart=/bin/sh -c "sleep 1; cat /etc/app.conf; exit 1"' Restart=on-failure >/etc/systemd/system/app.service
with_secrets <<'EOF'
- file: [/etc/app.conf: {content: "login {{ Data.password }}\n"}]
- service:
    - app:
        subscribe: ["file#/etc/app.conf"]
        health_checks:
          - {goss_rules: {port: {"tcp:8080": {listening: true}}}, tries: 4}
EOF
ends 4 ccm apply m.yaml; lacks correct-horse
within 10 logged app correct-horse || fail "setup: the daemon has not logged its password"
