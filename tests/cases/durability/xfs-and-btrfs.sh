# A run creates files on XFS, which keeps their order, and on btrfs, which does not.
# Right: XFS is flushed a few times, and has all files after a power cut. On btrfs, each file is flushed.
# Tier: slow
. "$LIB/ext4.sh"
need mkfs.xfs mkfs.btrfs
truncate -s 320M card.img btrfs.img; quietly mkfs.xfs -q card.img; quietly mkfs.btrfs -q btrfs.img; mkdir -p /disks/card /after
mount -o loop card.img /disks/card || { echo "needs xfs"; exit 77; }
quietly mount --bind /disks/card /srv; files 100 new | manifest
measured ccm apply m.yaml; at_most 12 1500
files 100 newer | manifest; applies
cp --sparse=always card.img card.cut; quietly mount -o loop,nouuid card.cut /after; has_files 100 newer /after/f
mount -o loop btrfs.img /srv || { echo "needs btrfs"; exit 77; }
flushes_each_file
