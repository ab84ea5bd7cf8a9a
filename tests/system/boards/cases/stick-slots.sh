# A board with a late clock gets packages from an exFAT stick. Later its root loses the changes, as after an A/B update.
# Right: each boot brings them back, also on a read-only root, and an old stick is still refused.
# Systems: debian-usb
. "$CHECKOUT/tests/system/boards/stick.sh"
install_stick
# Makes the root as it was before the first stick.
FORGET='dpkg --purge app library && rm -r /etc/site /etc/ccm-stick.done /var/lib/ccm /var/lib/site-debs /etc/apt/*site-debs* /etc/apt/*/*site-debs'
with_packages 1; bundle 1 "${PACKAGES[@]}"; fill old.img
with_packages 2; bundle 2 "${PACKAGES[@]}"

# Only the board can write exFAT. The stick has no partitions.
truncate -s 64M exfat.img; quietly mkfs.exfat exfat.img
holds systemctl mask --runtime ccm-stick@sda.service; plug exfat.img
awaits mount -t exfat /dev/sda /mnt; holds 'cat >/mnt/site.ccm && umount /mnt' <site.ccm
pull; holds systemctl unmask --runtime ccm-stick@sda.service

holds "date -s @$(date -d '-1 year' +%s)"
plug exfat.img; ends_with OK; has_site 2; has_packages 2
holds 'mount -o ro /dev/sda /mnt && cat /mnt/results/*.txt && cmp /mnt/results/*.status /var/lib/dpkg/status && umount /mnt'
grep -q '^OK: version 2' board.txt && ! grep -i warn board.txt || fail "the result is: $(cat board.txt)"
pull

# A new slot, under overlayroot.
holds "$FORGET && echo overlayroot=tmpfs:recurse=0 >/etc/overlayroot.conf && sync"; cut_power
signals idle; holds 'grep "^overlayroot / " /proc/mounts && ! ls /media/root-ro/etc/site && : >/data/signals'
has_site 2; has_packages 2
holds rm -r /var/lib/ccm; is_refused old.img 'version 1 is not newer than version 2'

# A fall-back to a read-only slot.
holds "mount -o remount,rw /media/root-ro && cd /media/root-ro/etc && : >overlayroot.conf && echo '/dev/nvme0n1 / ext4 ro' >>fstab &&
    printf '%s\n' 'FLAGS=\"--remount /\"' >>default/ccm-stick && echo 'tmpfs /tmp tmpfs' >>fstab &&
    ln -s /lib/systemd/system/systemd-remount-fs.service systemd/system/multi-user.target.wants && sync"
cut_power
signals idle; has_site 2; has_packages 2
holds 'grep " / ext4 ro" /proc/mounts && grep "version 2" /etc/ccm-stick.done'
