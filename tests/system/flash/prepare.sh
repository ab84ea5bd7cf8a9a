#!/bin/bash
# prepare.sh KERNEL CCM: makes `vmlinux` and `initramfs` in the working directory, beside the unpacked packages of the kernel and of BusyBox.
set -eu
here=$(dirname "$0") version=${1##*/vmlinuz-}
if [ ! -e vmlinux ]; then
    depmod -b out "$version"
    # The unpacked kernel starts faster.
    start=$(LC_ALL=C grep -aboP '\xfd7zXZ\x00' "$1" | head -n 1 | cut -d: -f1)
    tail -c +$((start + 1)) "$1" | xz -d --single-stream >vmlinux.new
    mv vmlinux.new vmlinux
fi

rm -rf tree
mkdir -p tree/rom/{bin,sbin,boot,dev,proc,tmp,overlay,etc/init.d,usr/bin} tree/{dev,proc,overlay,mnt}
modprobe -d out -S "$version" --show-depends -a virtio_pci virtio_blk mtdram jffs2 ubifs deflate zstd vfat nls_cp437 nls_ascii nls_utf8 overlay |
    sed -n 's|^insmod .*out/\(lib/modules/[^ ]*\).*|\1|p' | sort -u | (cd out && cpio -pd --quiet ../tree)
cp "out/lib/modules/$version"/modules.{order,builtin*} "tree/lib/modules/$version"
depmod -b tree "$version"
printf '%s\n' '[data]' mode=ubi vol_id=0 vol_name=data vol_type=dynamic vol_size=1MiB vol_flags=autoresize >ubi.ini
for block in 64 128; do ubinize -o tree/ubi-$block -m 1 -p ${block}KiB ubi.ini; done
install "$here/init.sh" tree/init
ln -s rom/bin tree/bin
ln -s rom/bin tree/sbin

# The firmware is laid out like a router's: /var is in RAM.
install busybox/out/bin/busybox tree/rom/bin
cd tree/rom
ln -s busybox bin/sh
ln -s ../bin/busybox sbin/init
ln -s tmp var
ln -s tmp/run run
install "$2" usr/bin/ccm
"$here/../../cases/lib/copy-libraries.sh" "$2" .
install "$here"/{full,fat,replace}.sh .
echo ID=buildroot >etc/os-release
echo root:x:0:0::/root:/bin/sh >etc/passwd
echo root:x:0: >etc/group
echo '127.0.0.1 localhost' >etc/hosts
echo ::sysinit:/etc/init.d/rcS >etc/inittab
echo '#!/bin/sh' >etc/init.d/rcS
chmod +x etc/init.d/rcS
cd ..
find . | cpio -o -H newc -R 0:0 --quiet >../initramfs
