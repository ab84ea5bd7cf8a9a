# Alpine. The tarball needs the packages alpine-base and openssh.
mkdir -p -m 700 root/.ssh
cp tree/key.pub root/.ssh/authorized_keys
printf '%s\n' 'auto lo' 'iface lo inet loopback' 'auto eth0' 'iface eth0 inet static' '    address 192.168.1.1/24' >etc/network/interfaces
. tree/alpine-services.sh
