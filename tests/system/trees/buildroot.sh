# Gives BusyBox and Dropbear their accounts and boot scripts, laid out as Buildroot has them.
mkdir -p sbin run tmp var/log etc/dropbear etc/init.d
echo ID=buildroot >etc/os-release
echo root:x:0:0::/root:/bin/sh >etc/passwd
echo root:x:0: >etc/group
install -D tree/key.pub root/.ssh/authorized_keys
printf '%s\n' 'proc /proc proc defaults' 'sysfs /sys sysfs defaults' 'tmpfs /run tmpfs mode=755' 'tmpfs /tmp tmpfs defaults' >etc/fstab
printf '::sysinit:%s\n' '/bin/mount -a' '/bin/hostname board' /etc/init.d/rcS >>etc/inittab
printf '::shutdown:%s\n' /etc/init.d/rcK '/bin/umount -a -r' >>etc/inittab

script() { printf '%s\n' '#!/bin/sh' "$2" | install /dev/stdin "etc/init.d/$1"; }
script rcS 'for script in /etc/init.d/S??*; do $script start; done'
script rcK 'for script in $(ls -r /etc/init.d/S??*); do $script stop; done'
script S40network 'case $1 in start) ifconfig lo up; ifconfig eth0 192.168.1.1 ;; stop) ifconfig eth0 down ;; esac'
script S50dropbear 'case $1 in start) dropbear -R -P /run/dropbear.pid ;; stop) kill $(cat /run/dropbear.pid) ;; esac'
