# BusyBox with USB ports and mdev.
. tree/busybox.sh
script S10mdev 'case $1 in start) mdev -d ;; esac'
modules $DISK_MODULES $STICK_MODULES
initramfs tree/disk-init
: >tree/modules
