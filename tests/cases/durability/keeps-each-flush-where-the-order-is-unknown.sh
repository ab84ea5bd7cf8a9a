# A run creates 20 files on an ext4 that commits without emptying the cache, on one with fast commits, on one with an external journal,
# below an overlay, without the node of the device, and without /sys. Right: each file and its directory are flushed.
# Tier: slow
. "$LIB/ext4.sh"
need losetup
disk async; quietly umount /disks/async
quietly mount -o loop,data=writeback,journal_async_commit async.img /srv; flushes_each_file

disk fast -O fast_commit; quietly mount --bind /disks/fast /srv; flushes_each_file

truncate -s 16M log.img; truncate -s 64M outer.img; log=$(losetup -f --show log.img)
quietly mkfs.ext4 -q -b 4096 -O journal_dev "$log"; quietly mkfs.ext4 -q -b 4096 -J "device=$log" outer.img
mount -o "loop,journal_path=$log" outer.img /srv; mounted=$?; losetup -d "$log"
[ $mounted = 0 ] || fail "setup: the external journal cannot be used"
flushes_each_file

disk plain; mkdir /disks/plain/{lower,upper,work,srv}
quietly mount -t overlay -o lowerdir=/disks/plain/lower,upperdir=/disks/plain/upper,workdir=/disks/plain/work none /srv
flushes_each_file

quietly mount --bind /disks/plain/srv /srv; node=$(findmnt -no SOURCE /disks/plain)
mv "$node" /dev/moved; flushes_each_file; mv /dev/moved "$node"
quietly mount -t tmpfs none /sys; flushes_each_file
