# A service with `on_change: reload` subscribes to its configuration and to the files of its `EnvironmentFile`.
# Right: the process gets each new variable, which needs a restart. The configuration or a mode only reloads it.
# Tier: slow
. "$LIB/app-unit.sh"
boot_systemd; mkdir -p /etc/app/env.d; echo OLD=1 >/etc/app/env.d/old.env
app_unit 'EnvironmentFile=-/etc/app/%p.env' 'EnvironmentFile=-/etc/app/env.d/*.env' EnvironmentFile=-/etc/app/missing >/lib/systemd/system/app.service
quietly systemctl start app
site() { printf '%s\n' "- $1" "- service: [app: {on_change: reload, subscribe: ['${2:-file#/etc/app/*}']}]" | manifest; }
gets() { applies; within 10 runs_with "$1" || fail "the process lacks $1"; }
reloads() { local before; before=$(main_pid); applies; grep -q 'app refreshed' out.txt && [ "$(main_pid)" = "$before" ] || fail "no reload, or a restart"; }

site 'file: [/etc/app/app.env: {content: A=1}]'
applies --noop m.yaml; grep -q 'have restarted' out.txt || fail "the dry run predicts no restart"
gets A=1; stable
site 'file: [/etc/app/app.env: {content: A=1, mode: "0600"}]'; reloads
site 'file: [/etc/app/app.conf: {content: port}]'; reloads
site 'line: [variable: {path: /etc/app/app.env, line: A=2, pattern: ^A=}]'; gets A=2
site 'apply: [role.yaml: {}]' apply#role.yaml
role() { manifest role.yaml <<<"- file: [/etc/app/env.d/new.env: {content: B=1}, /etc/app/app.conf: {content: $1}]"; }
role one; gets B=1
role two; reloads
site 'file: [/etc/app/env.d/old.env: {ensure: absent}]'
applies; exits 1 runs_with OLD=1 || fail "the process keeps a removed variable"
