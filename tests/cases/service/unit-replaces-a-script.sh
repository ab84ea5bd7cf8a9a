# One revision replaces the init script of a service by a unit, and gives a static unit an `[Install]` section.
# Right: that run enables both units, with or without a subscription.
# Tier: slow
. "$LIB/app-unit.sh"
. "$LIB/program.sh"
generator=/lib/systemd/system-generators/systemd-sysv-generator
[ ! -e $generator ] || cp $generator /run/generator
boot_systemd; rm -f /etc/init.d/*; app_unit >unit
# Since version 260, systemd ignores scripts, and there is nothing to replace.
[ ! -e /run/generator ] || cp /run/generator $generator
for name in alone subscriber among-others; do
    printf '%s\n' '### BEGIN INIT INFO' "# Provides: $name" '# Default-Start: 2 3 4 5' '### END INIT INFO' | program /etc/init.d/$name
    ln -s ../init.d/$name /etc/rc2.d/S01$name
done
unit=/lib/systemd/system/static.service; app_unit | head -n 2 >$unit
systemctl daemon-reload
file() { echo "- file: [/etc/systemd/system/$1.service: {source: unit}]"; }
is_enabled() { for name; do [ -L "/etc/systemd/system/multi-user.target.wants/$name.service" ] || fail "$name is not enabled"; done; }

{ file alone; echo '- service: [alone: {enable: true, ensure: unmanaged}]'; } | manifest
applies; is_enabled alone; stable

[ ! -e $generator ] || quietly systemctl start subscriber
{ file subscriber; echo '- service: [subscriber: {enable: true, subscribe: ["file#/etc/systemd/system/*"]}]'; } | manifest
applies; is_enabled subscriber; stable

# With several services, ccm asks for all at once, and systemd remembers its answer.
quietly systemctl start static; quietly systemctl show -P UnitFileState static among-others
{ file among-others; file static; echo '- service: [static: {enable: true, ensure: unmanaged}, among-others: {enable: true, ensure: unmanaged}]'; } | manifest
applies; is_enabled among-others static; stable
