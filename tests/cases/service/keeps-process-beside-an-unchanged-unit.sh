# A run changes the mode of a unit, an empty directory of drop-ins, or a file beside a unit with a date in the future.
# Right: the process stays, and nothing warns. Nor does a dry run warn if an `exec` will restart the service.
# Tier: slow
. "$LIB/app-unit.sh"
boot_systemd
UNIT=/etc/systemd/system/app.service
app_unit >$UNIT; quietly systemctl start app; before=$(main_pid)
is_quiet() { applies "$@" m.yaml; exits 1 grep -E 'old-unit|restarted' out.txt || fail "$(cat m.yaml out.txt)"; }
keeps() {
    printf '%s\n' "- file: [$1]" "- service: [app: {on_change: reload, subscribe: [$2]}]" | manifest
    is_quiet --noop; is_quiet; [ "$(main_pid)" = "$before" ] || fail "restarted by $1"
}
keeps "$UNIT: {ensure: present, mode: '0640'}" "'file#$UNIT'"
keeps "$UNIT: {ensure: present, mode: '0644'}" ''
keeps "$UNIT.d: {ensure: directory}" ''
rmdir $UNIT.d; keeps "$UNIT.d: {ensure: directory}" "'file#$UNIT.d'"; rmdir $UNIT.d
mkdir -p tree/systemd/system; cp $UNIT tree/systemd/system/; touch -d tomorrow $UNIT
echo 1 >tree/app.conf; keeps '/etc: {ensure: directory, source: tree, recurse: true}' ''
echo 2 >tree/app.conf; keeps '/etc: {ensure: directory, source: tree, recurse: true}' "'file#/etc'"

manifest <<EOF
- file: [$UNIT.d/site.conf: {content: "[Service]\nNice=1\n", parents: true}]
- service: [app: {}]
- exec: [systemctl daemon-reload && systemctl restart app: {provider: shell, refreshonly: true, subscribe: ["file#$UNIT.d/site.conf"]}]
EOF
is_quiet --noop; is_quiet
