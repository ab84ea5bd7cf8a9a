# Of 40 files on a disk, the last 20 fail, since their folder is missing. A command then unmounts the disk.
# Right: ccm has nothing open there, and leaves no trace of the failed files.
. "$LIB/ext4.sh"
disk data
{ files 20 new /disks/data/f; files 20 new /disks/data/none/f; echo '- exec: [/bin/umount /disks/data: {}]'; } | manifest
ends 4 ccm apply m.yaml
! mountpoint -q /disks/data || fail "the disk is still mounted: $(grep umount out.txt)"
quietly mount -o loop data.img /disks/data; has_files 20 new /disks/data/f
[ "$(find /disks/data -type f | wc -l)" = 20 ] || fail "the disk has other files"
