# OpenWrt, from its rootfs tarball for x86-64.
# Without the package block-mount, the boot mounts no disk.
LACKS=; [ -e /sbin/block ] || LACKS='mkfs disks'
format=ipk; [ -e /bin/opkg ] || format=apk
PACKAGE=$(echo /reboot/packages/*_x86_64.$format)
prepare() { sed -i '/^exit 0/i touch /tmp/booted' etc/rc.local; }
is_ready() { test -e /tmp/booted; }
has_package() { opkg status "$1" | grep ' installed' || apk info --installed "$1"; }
protect_root() { mount -o remount,ro /; }
