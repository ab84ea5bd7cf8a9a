# OpenWrt with USB ports.
modules $DISK_MODULES $STICK_MODULES
. tree/openwrt.sh
initramfs tree/disk-init
: >tree/modules
