# ccm runs at each boot, and reboots until a device appears. The device is broken.
# Right: after three reboots the resource fails, and the machine stays up. A run that needs no reboot resets the count.
# Weekly runs are no loop. A reboot without any condition is refused.
. "$LIB/boots.sh"
program reboot
strict <<'M'
- exec: [/opt/reboot: {reboots: true, unless: test -e /srv/i2c-1, pure: true}]
- file: [/srv/later: {ensure: present}]
M
applies --noop m.yaml
for code in 8 8 8 4 4; do ends $code ccm apply m.yaml; boot; done
calls reboot 3; [ ! -e /srv/later ] || fail "the run went on without the reboot"
touch /srv/i2c-1; applies
rm /srv/i2c-1; ends 8 ccm apply m.yaml; calls reboot 4
sed -i /later/d m.yaml
for _ in 1 2 3 4; do boot 604800; ends 8 ccm apply m.yaml; done; calls reboot 8
strict <<<'- exec: [/opt/reboot: {reboots: true}]'; refuses 1 refreshonly; calls reboot 8
