# Completes the unpacked Debian in the working directory: prepare.sh KERNEL INITRAMFS
# No network manager and no firewall is enabled. Each row enables what it needs.
test -f lib/ufw/ufw-init
here=${0%/*}
version=${1##*/vmlinuz-}
mkdir -p lib/modules
cp -r "${1%/boot/*}/lib/modules/$version" lib/modules
chroot . depmod "$version"

echo lockouts >etc/hostname
echo '127.0.0.1 localhost lockouts' >etc/hosts
: >etc/resolv.conf
echo 0123456789abcdef0123456789abcdef >etc/machine-id
rm -f etc/iptables/rules.v[46] etc/systemd/system/*.wants/*
cp "$here/console.service" etc/systemd/system
chroot . systemctl --quiet enable console ssh
chroot . systemctl --quiet mask getty.target
# Without this, each login would start a systemd of its own, which takes seconds here.
mkdir -p var/lib/systemd/linger && : >var/lib/systemd/linger/root
rm -f etc/update-motd.d/*
# Each of these makes `systemctl daemon-reload` or `enable` slower.
rm etc/init.d/*
find lib/systemd/system-generators ! -type d ! -name netplan ! -name '*fstab*' -delete

# The kernel has NVMe built in, but qemu cannot save a machine with such a disk.
mkdir -p initramfs/dev initramfs/root
cp "$(command -v busybox)" "$here/init" initramfs
"$here/../../../cases/lib/copy-libraries.sh" initramfs/busybox initramfs
find lib/modules -name 'virtio*.ko' -exec cp -t initramfs {} +
(cd initramfs && find . | busybox cpio -o -H newc) >"$2"
rm -r initramfs
