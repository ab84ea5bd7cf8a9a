# The journal and the pending refreshes are on one disk, and the files on another. Only the files' disk is flushed before a cut.
# Right: an undo restores each file that has changed.
. "$LIB/ext4.sh"
need strace
card; disk data; quietly mount --bind /disks/data /srv
files 3 old | manifest; applies; sync -f /srv /var/lib; files 3 new | manifest
ends 137 strace -f -o calls.txt -P /srv -e trace=renameat -e inject=renameat:signal=KILL:when=2 ccm apply --undoable m.yaml
commit data; cut_power card; cut_power data; has_files 1 new /after/data/f
quietly mount --bind /after/data /srv; quietly mount --bind /after/card/var/lib /var/lib
ends 0 ccm undo; has_files 3 old
