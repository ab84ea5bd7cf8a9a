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

modules virtio_pci virtio_net
cp "$from/kernel/drivers/block/virtio_blk.ko" tree
touch etc/inittab
sed -i -E '/askfirst|askconsole|getty/d' etc/inittab
printf '\n%s\n' ttyS0::respawn:/tree/console >>etc/inittab
. "tree/$1.sh"
