# OpenWrt as a router: its disk is the read-only firmware, and its own mount_root finds the flash.
modules $DISK_MODULES overlay mtdblock jffs2 phram
. tree/openwrt.sh
# The console shows when the undo's hook runs.
for mark in S08before S09later; do
    printf '%s\n' '#!/bin/sh' "echo == $mark >/dev/console" >etc/rc.d/$mark
    chmod +x etc/rc.d/$mark
done

initramfs tree/router-init
