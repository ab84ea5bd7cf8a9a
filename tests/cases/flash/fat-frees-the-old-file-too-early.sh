# A run changes cmdline.txt on FAT, and an archive replaces config.txt. A rename frees the old clusters, while the entry on the card still leads to them.
# Right: the old file stays open until the new entry is flushed. A cut in between otherwise leaves an empty file.
# This case sees only the calls. `cargo xtask powercut-blocks --replace fat` replays real block writes.
. "$LIB/flash.sh"
imitate fat /boot/firmware
echo 'root=/dev/mmcblk0p2 rootwait' >/boot/firmware/cmdline.txt
manifest <<<'- file: [/boot/firmware/cmdline.txt: {ensure: present, into: words, values: {panic: 10}}]'
keeps_old_until_flushed /boot/firmware/cmdline.txt ccm apply m.yaml
has_text /boot/firmware/cmdline.txt 'root=/dev/mmcblk0p2 rootwait panic=10'

echo old >/boot/firmware/config.txt
echo new >config.txt; tar czf /srv/source.tgz config.txt
manifest <<<'- archive: [/srv/firmware.tgz: {ensure: present, url: /srv/source.tgz, extract_parent: /boot/firmware}]'
keeps_old_until_flushed /boot/firmware/config.txt ccm apply m.yaml
has_text /boot/firmware/config.txt new
