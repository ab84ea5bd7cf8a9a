# A run changes a file on one disk, and then one on another. That disk is flushed by another program, and the power is cut.
# Right: the first change is not lost while the second stays.
. "$LIB/ext4.sh"
card; disk data; for file in /srv/f1 /disks/data/f{1,2}; do echo old >$file; done; sync -f /srv /disks/data
{ files 1 new; files 2 new /disks/data/f; } | manifest
killed 3 m.yaml; commit data; cut_power card; cut_power data
has_files 1 new /after/data/f; has_files 1 new /after/card/srv/f
