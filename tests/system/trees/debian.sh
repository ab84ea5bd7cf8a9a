# Debian with systemd, logind, networkd and OpenSSH.
rm etc/inittab
install -D tree/key.pub root/.ssh/authorized_keys
echo board >etc/hostname
echo '127.0.0.1 localhost board' >etc/hosts
echo 0123456789abcdef0123456789abcdef >etc/machine-id
printf '%s\n' '[Match]' MACAddress=52:54:00:00:00:00 '[Network]' Address=192.168.1.1/24 LinkLocalAddressing=no >etc/systemd/network/lan.network
printf '%s\n' '[Unit]' After=ssh.service '[Service]' ExecStart=/tree/console StandardInput=file:/dev/ttyS0 StandardOutput=file:/dev/ttyS0 \
    '[Install]' WantedBy=multi-user.target >etc/systemd/system/console.service

# These take long under emulation.
rm -f etc/systemd/system/*.wants/* etc/update-motd.d/* etc/init.d/* etc/ssh/ssh_host_*sa_key*
find lib/systemd/system-generators ! -type d ! -name '*fstab*' -delete
find lib/systemd/system/sysinit.target.wants -type l ! -name '*udev*' ! -name '*journal*' ! -name '*tmpfiles-setup.*' ! -name '*utmp*' -delete
chroot . systemctl --quiet mask getty.target user@.service modprobe@.service
mkdir etc/systemd/system/systemd-udev-trigger.service.d
printf '%s\n' '[Service]' ExecStart= 'ExecStart=udevadm trigger -c add -s block -s net' >etc/systemd/system/systemd-udev-trigger.service.d/few.conf

chroot . systemctl --quiet enable console ssh systemd-networkd
