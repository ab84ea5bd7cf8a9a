# Completes the unpacked system in the working directory: prepare.sh SYSTEM KERNEL
# No program of a supplied tarball runs here.
test -f tree/key.pub
version=${2##*/vmlinuz-}
from=${2%/boot/*}/lib/modules/$version
mkdir -p "lib/modules/$version" dev proc sys root
cp "$from"/modules.* "lib/modules/$version"

# modules NAME...: adds modules of the kernel and those that they need, and has `init` load them.
# They lie in one directory, as OpenWrt has them.
modules() {
    for name; do (
        file=$(find "$from" -name "$name.ko" | grep .)
        copy=lib/modules/$version/$name.ko
        [ ! -e "$copy" ] || exit 0
        modules $(tr '\0' '\n' <"$file" | sed -n 's/^depends=//p' | tr , ' ')
        cp "$file" "$copy"
        echo "/$copy" >>tree/modules
    ) done
}

# initramfs INIT: replaces the empty initramfs by one with this first process, BusyBox and the modules so far.
initramfs() {
    install -D "$1" tree/initramfs/init
    install -D "$(command -v busybox)" tree/initramfs/bin/busybox
    for library in $(ldd tree/initramfs/bin/busybox 2>/dev/null | grep -o '/[^ ]*'); do install -D "$library" "tree/initramfs$library"; done
    cp -r --parents lib/modules/*/*.ko tree/modules tree/initramfs
    (cd tree/initramfs && find . | busybox cpio -o -H newc) >../initramfs
    rm -r tree/initramfs
}
# The kernel that has drivers for flash and USB needs these for the disk.
DISK_MODULES='crc32c_generic crct10dif_generic crc64_rocksoft_generic nvme ext4'
STICK_MODULES='virtio_blk xhci-pci usb-storage sd_mod vfat exfat nls_cp437 nls_ascii nls_utf8'

modules virtio_pci virtio_net
cp "$from/kernel/drivers/block/virtio_blk.ko" tree
touch etc/inittab
sed -i -E '/askfirst|askconsole|getty/d' etc/inittab
printf '\n%s\n' ttyS0::respawn:/tree/console >>etc/inittab
. "tree/$1.sh"
