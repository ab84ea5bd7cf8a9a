# A daemon dies after its start, and logs why. Its service has a health check, as in the cookbook.
# Right: the failure shows the daemon's log, as it does without the health check.
. "$LIB/systemd.sh"
boot_with_journal
unit app.service '[Service]' 'ExecStart=/bin/sh -c "until [ -e /srv/go ]; do sleep 0.1; done; cat /srv/reason; exit 1"'
echo 'unknown option lisen' >/srv/reason
install /dev/stdin /srv/check <<'EOF'
#!/bin/sh
touch /srv/go; until journalctl -u app | grep -q lisen; do sleep 0.1; done; exit 2
EOF
manifest <<<'- service: [app: {health_checks: [command: /srv/check]}]'
refuses 4 'unknown option lisen'
