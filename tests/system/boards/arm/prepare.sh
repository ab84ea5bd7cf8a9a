# prepare.sh TARBALL KERNEL BUSYBOX: makes card.img from a plain Debian, with the commands of the manual, and a key for root.
# The initramfs only mounts the card: Debian's own takes minutes to build under emulation.
set -eu -o pipefail
export ROOT=$PWD/root KEY=$PWD/key.pub PATH=$PWD/laptop:$PATH
mkdir root laptop; ln -s "$BINARY" laptop/ccm
tar -xf "$1" -C root --numeric-owner --exclude './dev/*'
ssh-keygen -q -t ed25519 -N '' -f key
cp -r "$CHECKOUT/examples" .
sed -n '/^## Prepare an SD card/,/^## /p' "$CHECKOUT/docs/rescue.md" | sed -n '/^```sh/,/^```$/{/^```/!p}' >commands.sh
env -C examples/sd-card sh "$PWD/commands.sh"
mke2fs -q -t ext4 -d root card.img 1G
rm -r root

version=${2##*/vmlinuz-} package=${2%/boot/*}
install -D "$3/bin/busybox" early/busybox; mkdir early/{dev,root}
[ -e "$package/lib/modules/$version/modules.dep" ] || depmod -b "$package" "$version"
modprobe -d "$package" -S "$version" --show-depends -a virtio_mmio virtio_blk virtio_net crc32c_generic ext4 |
    awk '$1 == "insmod" && !seen[$2]++ { print $2 }' >early/modules
xargs -a early/modules cp -t early
install /dev/stdin early/init <<'END'
#!/busybox sh
while read -r module; do /busybox insmod "/${module##*/}"; done </modules
/busybox mount -t devtmpfs none /dev
/busybox mount -t ext4 /dev/vda /root
/busybox mount -o move /dev /root/dev
exec /busybox switch_root /root /sbin/init
END
(cd early; find . | cpio --quiet -o -H newc) >initramfs
ln -s "$2" kernel
