# A technician without a login plugs in new, old and foreign sticks, pulls too early, and cuts the power.
# Right: only a newer site with the right signature is applied, each run is finished, and the stick has the result.
# Systems: debian-usb busybox-usb openwrt-usb
. "$CHECKOUT/tests/system/boards/stick.sh"
install_stick

bundle 1; fill old.img
bundle 2; fill stick.img
visit stick.img OK 'version 2'; has_site 2
has_text signals.txt 'reading applying running reading writing OK'
says "digest $(tar -xOf site.ccm bundle.index | sha256sum | cut -c -64)"
ls results/SN0042-*.txt >/dev/null || fail "no serial in: $(ls results)"
visit stick.img OK 'version 2'
has_text signals.txt 'reading writing OK'

is_refused old.img 'not newer'
quietly ccm bundle keygen -s other.key -p other.pub
KEY=other.key bundle 9; fill stick.img
is_refused stick.img 'key'
tar -czf site.ccm site; fill stick.img
is_refused stick.img 'valid signature'
has_site 2

# Pulled while the board reads it.
bundle 3; fill stick.img
holds touch /data/hold-reading; plug stick.img; signals reading; pull
holds rm /data/hold-reading; ends_with REFUSED
is_clean stick.img; has_site 2

# Pulled during the run.
holds touch /data/hold; plug stick.img; signals running; pull
holds rm /data/hold; ends_with OK; has_site 3
visit stick.img OK 'version 3'

# Write-protected.
bundle 4; fill stick.img
plug stick.img readonly=on; ends_with OK; pull; has_site 4

# A power cut during the run. The next boot finishes it without the stick.
bundle 5; fill stick.img
holds 'touch /data/hold && sync'; plug stick.img; signals running; cut_power
holds rm /data/hold; signals idle; has_site 5
visit stick.img OK 'version 5'

# A reboot in the site, while the stick stays in.
bundle 6 '- file: [{/etc/kernel-flags: {content: quiet}}]' \
    "- exec: [{reboot: {reboots: true, refreshonly: true, subscribe: ['file#/etc/kernel-flags']}}]"
fill stick.img; plug stick.img
signals OK; has_boots 3; has_site 6
holds 'tail -n 3 /data/signals | xargs; : >/data/signals'; has_text board.txt 'reading writing OK'
pull; results stick.img; says 'OK: version 6'
