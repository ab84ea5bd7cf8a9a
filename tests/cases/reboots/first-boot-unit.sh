# systemd starts the unit of examples/first-boot at each boot. The site reboots once, and then fails six times. `sleep` is instant.
# Right: the unit applies up to five times in a boot, until ccm exits 0, and never again. The user data has the same unit.
# Tier: system
. "$LIB/systemd.sh"
. "$LIB/counted.sh"
example=/checkout/examples/first-boot
sed -n '/ ccm:/,/motd/s/^      //p' $example/user-data >site.yaml; ends 0 ccm check site.yaml
sed -n '/\[Unit\]/,/WantedBy/{s/^      //;p}' $example/user-data | diff - <(sed -n '/\[Unit\]/,$p' $example/ccm-first-boot.service) || fail "the units differ"
program reboot 'touch /srv/device'; program rest '[ $(wc -l </opt/rest.calls) = 7 ]'
mkdir -p /etc/ccm; manifest /etc/ccm/site.yaml <<<'- exec: [/opt/reboot: {reboots: true, unless: test -e /srv/device}, /opt/rest: {}]'
hash -p /bin/sleep sleep; install /bin/true /usr/local/bin/sleep
systemd_with; cp $example/ccm-first-boot.service /etc/systemd/system/
quietly command systemctl --root / enable ccm-first-boot
is_in() { [ "$(systemctl is-system-running)" = "$1" ]; }
# boots STATE COUNT: a boot ends in this state of systemd, and the rest of the site has run so often.
boots() {
    cat /proc/sys/kernel/random/uuid >/opt/boot_id
    start_systemd "$(mktemp -d "$group/boot.XXXXXX")" "$NO_LOG" \
        'mount -t tmpfs -o mode=755 none /run; mount --bind /opt/boot_id /proc/sys/kernel/random/boot_id'
    within 30 is_in "$1" || fail "$(systemctl status ccm-first-boot)"
    calls reboot 1; calls rest "$2"; power_off
}
boots running 0; boots degraded 5; boots running 7; boots running 7
