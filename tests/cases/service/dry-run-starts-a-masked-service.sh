# Somebody has masked a service of the site by hand. The user previews the repair.
# Right: the dry run fails like the real run, and advises `mask: false`. It succeeds if an earlier resource removes the mask.
. "$LIB/app-unit.sh"
boot_systemd
app_unit >/lib/systemd/system/app.service; quietly systemctl mask app
for properties in '' 'ensure: unmanaged, enable: true'; do
    manifest <<<"- service: [app: {$properties}]"
    refuses 4 'mask: false'; refuses 4 'mask: false' --noop m.yaml
done
for earlier in 'file: [/etc/systemd/system/app.service: {ensure: absent}]' 'service: [app: {ensure: unmanaged, mask: false}]'; do
    printf '%s\n' "- $earlier" '- service: [app: {}]' | manifest
    applies --noop m.yaml
done
