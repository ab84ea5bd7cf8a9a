# The site of examples/first-boot has a mistake. The user mends it and starts the unit again; now it stops for a reboot. `sleep` is instant.
# Right: the unit gives up. Exit 8 is neither repeated nor taken for done.
# Tier: slow
. "$LIB/systemd.sh"
. "$LIB/counted.sh"
program reboot; boot_systemd; cp /checkout/examples/first-boot/ccm-first-boot.service /etc/systemd/system/; systemctl daemon-reload
hash -p /bin/sleep sleep; install /bin/true /usr/local/bin/sleep; mkdir -p /etc/ccm
has_ended() { [ -s /srv/runs ] && [ "$(systemctl is-active ccm-first-boot)" = "$1" ]; }
# starts COMMAND STATE MOST: with this last command, the unit reaches that state after at most so many runs.
starts() {
    manifest /etc/ccm/site.yaml <<<"- exec: ['echo >>/srv/runs': {provider: shell}, $1]"
    : >/srv/runs; systemctl start --no-block ccm-first-boot
    within 25 has_ended "$2" && [ "$(wc -l </srv/runs)" -le "$3" ] || fail "$(systemctl is-active ccm-first-boot) after $(wc -l </srv/runs) runs"
}
starts '/bin/false: {}' failed 5
starts '/opt/reboot: {reboots: true, onlyif: /bin/true}' inactive 1
calls reboot 1
[ ! -e /var/lib/ccm-first-boot.done ] || fail "the site is taken for done"
