# OpenWrt as a router: its disk is the read-only firmware, and its own mount_root finds the flash.
# The kernel that has drivers for flash needs an initramfs for the disk, which is made here.
modules crc32c_generic crct10dif_generic crc64_rocksoft_generic nvme ext4 overlay mtdblock jffs2 phram
. tree/openwrt.sh
# The console shows when the undo's hook runs.
for mark in S08before S09later; do
    printf '%s\n' '#!/bin/sh' "echo == $mark >/dev/console" >etc/rc.d/$mark
    chmod +x etc/rc.d/$mark
done

install -D tree/router-init tree/initramfs/init
install -D "$(command -v busybox)" tree/initramfs/bin/busybox
for library in $(ldd tree/initramfs/bin/busybox 2>/dev/null | grep -o '/[^ ]*'); do install -D "$library" "tree/initramfs$library"; done
cp -r --parents lib/modules/*/*.ko tree/modules tree/initramfs
(cd tree/initramfs && find . | busybox cpio -o -H newc) >../initramfs
rm -r tree/initramfs
