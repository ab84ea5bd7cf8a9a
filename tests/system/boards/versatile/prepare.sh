# prepare.sh TARBALL: makes the disk and the empty flash in the working directory. The disk has ./board-ccm outside of the PATH.
set -eu -o pipefail
here=$(dirname "$0")
mkdir root
tar -xf "$1" -C root --exclude './dev/*'
ssh-keygen -q -t ed25519 -N '' -f key
install -D key.pub root/tree/key.pub
install "$here/init" root/tree
install -D board-ccm root/opt/ccm
(cd root; mkdir -p dev proc sys mnt overlay rom; . "$here/../../trees/buildroot.sh")
echo '::once:/bin/echo == booted' >>root/etc/inittab
# Old kernels lack these features.
mke2fs -q -t ext4 -O ^64bit,^metadata_csum,^metadata_csum_seed -d root disk.img 128M
rm -r root
head -c 64M /dev/zero | tr '\0' '\377' >flash.img
