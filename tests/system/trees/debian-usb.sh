# Debian with USB ports, and its own initramfs. With overlayroot=tmpfs in /etc/overlayroot.conf, its root forgets.
. tree/debian.sh
modules $DISK_MODULES $STICK_MODULES overlay
cp "${from%/lib/*}/boot/config-$version" boot
chroot . depmod "$version"
printf '%s\n' MODULES=list COMPRESS=gzip COMPRESSLEVEL=1 RESUME=none FSTYPE=ext4 >etc/initramfs-tools/conf.d/few
sed 's|.*/||; s|\.ko$||' tree/modules >etc/initramfs-tools/modules
: >tree/modules
unshare --mount sh -ec "mount --rbind /dev dev; mount -t proc proc proc; chroot . mkinitramfs -o /initramfs $version"
mv initramfs ..
# The tarball was made without flushes, and power cuts need them.
rm etc/dpkg/dpkg.cfg.d/99mmdebstrap
