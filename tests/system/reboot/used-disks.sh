# Makes the unpacked system in the working directory one that fills the used disks: used-disks.sh KERNEL
test -f bin/busybox
modules=${1%/boot/*}/lib/modules/${1##*/vmlinuz-}/kernel/drivers/md
cp "$modules/md-mod.ko" "$modules/raid1.ko" .
mkdir -p dev proc sys run sbin usr/sbin
chroot . /bin/busybox --install -s
cat >fill <<'EOF'
#!/bin/busybox sh
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
(
    set -e
    mount -t proc proc /proc
    mount -t sysfs sysfs /sys
    insmod md-mod.ko
    insmod raid1.ko
    until [ -e /dev/nvme0n10 ]; do sleep 1; done
    mkfs.ext4 -q /dev/nvme0n4
    echo secret | cryptsetup -q luksFormat --pbkdf pbkdf2 --pbkdf-force-iterations 1000 /dev/nvme0n5
    lvm pvcreate /dev/nvme0n6
    for raid in 7:1.2 8:1.0; do
        mdadm --create "/dev/md${raid%:*}" --run --level 1 --raid-devices 2 --metadata "${raid#*:}" "/dev/nvme0n${raid%:*}" missing
        mdadm --stop "/dev/md${raid%:*}"
    done
    echo 'label: dos' | sfdisk -q /dev/nvme0n9
    echo 'label: gpt' | sfdisk -q /dev/nvme0n10
    sync
    echo '== done'
)
reboot -f
EOF
chmod +x fill
