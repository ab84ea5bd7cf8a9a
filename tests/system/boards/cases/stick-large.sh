# A board with 128 MB gets a bundle of 300 MB, and then a stick whose site.ccm is larger than its data partition.
# Right: the first is applied and leaves one copy, and the second is refused.
# Systems: busybox-usb
. "$CHECKOUT/tests/system/boards/stick.sh"
install_stick
holds "[ \$(awk '/^MemTotal/ { print \$2 }' /proc/meminfo) -lt 131072 ]"
head -c 300M /dev/urandom >site/video
bundle 1 '- file: [{/srv/video: {source: video, parents: true}}]'; fill stick.img 400
visit stick.img OK 'version 1'; has_site 1
holds 'md5sum </srv/video'; has_text board.txt "$(md5sum <site/video)"

truncate -s 1100M site.ccm; fill stick.img 1200
is_refused stick.img 'much larger'
holds '[ $(du -sm /data | cut -f 1) -lt 305 ]'
rm site/video site.ccm ./{stick,partition}.img
