# A manifest has a unit and its running service, which subscribes only to its configuration. The unit changes.
# Right: a warning names the service and the unit's file, unless something restarts the process. ccm does not restart it.
# Tier: slow
. "$LIB/app-unit.sh"
boot_systemd
manifest <<'EOF'
- file:
    - /etc/app.conf: {content: "port 443\n"}
    - /etc/systemd/system/app.service: {source: app.service}
- service:
    - app: {subscribe: ["file#/etc/app.conf"]}
EOF
warns() { grep -F '[old-unit]' out.txt | grep -F 'service#app' | grep -qF /etc/systemd/system/app.service; }
app_unit Environment=WORKERS=1 >app.service; applies
app_unit Environment=WORKERS=2 >app.service
applies --noop m.yaml; warns || fail "the dry run does not warn"
applies; warns || fail "nothing says that the old unit still runs"
runs_with WORKERS=1 || fail "restarted without a subscription"

app_unit Environment=WORKERS=3 >app.service; sed -i s/443/8443/ m.yaml
for flag in --noop ''; do applies $flag m.yaml; exits 1 warns || fail "a warning, although the configuration causes a restart"; done

app_unit Environment=WORKERS=4 >app.service; sed -i 's/app: {/&allow_warnings: [old-unit], /' m.yaml
applies; exits 1 warns || fail "the warning cannot be allowed"
