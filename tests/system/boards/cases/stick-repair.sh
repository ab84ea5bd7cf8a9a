# A site hangs. The technician plugs in a stick with the repaired site, and switches the board off and on.
# Right: the stick goes before the stored site, which never runs again.
# Systems: debian-usb busybox-usb openwrt-usb
. "$CHECKOUT/tests/system/boards/stick.sh"
install_stick

bundle 1 "- exec: [{'echo hanging >>/data/signals; sync; sleep 9999': {provider: shell}}]"; fill old.img
plug old.img; signals hanging; pull
bundle 2; fill stick.img
plug stick.img; awaits 'ls /sys/block/sd? && sync'
# Unlike `cut_power`, a reset leaves the stick in.
monitor system_reset
ends_with OK; has_boots 2; has_site 2
[ "$(grep -o hanging signals.txt)" = hanging ] || fail "the signals are: $(cat signals.txt)"
pull; is_clean stick.img; results stick.img; says 'OK: version 2 '
