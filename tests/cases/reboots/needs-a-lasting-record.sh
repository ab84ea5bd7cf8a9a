# A reboot is due in an image, with `ccm ensure`, and on machines whose state is read-only or in RAM.
# Right: the image needs none. The others are refused, except with --remount, which ends before the command.
# Tier: slow
. "$LIB/boots.sh"
need busybox
program reboot 'test ! -w /var/lib/ccm'
busybox_system image; mkdir image/srv; board one | manifest
applies --root image m.yaml; has_text image/srv/later one; stable --root image m.yaml
ends 1 ccm ensure exec /opt/reboot --reboots --exec-if true; quietly grep 'needs a manifest' out.txt

manifest <<<"$ALWAYS"; mkdir -p /var/lib/ccm
mount -t tmpfs -o mode=700 none /var/lib/ccm; refuses 4 'a boot empties'; umount /var/lib/ccm
mount -o bind,ro /var/lib/ccm /var/lib/ccm; refuses 4 'Use --remount'; calls reboot 0
for _ in 1 2; do ends 8 ccm apply --remount /var/lib/ccm m.yaml; calls reboot 1; done
