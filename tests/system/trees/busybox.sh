# BusyBox and Dropbear, from Debian's packages.
. tree/buildroot.sh
chroot . /bin/busybox --install -s
