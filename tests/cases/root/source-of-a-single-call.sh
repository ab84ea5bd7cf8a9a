# The user restores a broken file: from the rescue system's own copy, or from a backup on the disk.
# Right: an absolute source lies in the disk, and ccm warns if that is the broken file itself. A relative one is the rescue system's.
. "$LIB/disk.sh"
disk
echo rescue | tee /etc/nsswitch.conf >/etc/nsswitch.bak; echo broken >disk/etc/nsswitch.conf; echo backup >disk/etc/nsswitch.bak
repairs file /etc/nsswitch.conf --source /etc/nsswitch.conf; warned 'give a relative path'
repairs file /etc/nsswitch.conf --source /etc/nsswitch.bak; unwarned; has_text disk/etc/nsswitch.conf backup
(cd /etc && ccm ensure --root /case/disk file /etc/nsswitch.conf --source nsswitch.conf) >out.txt 2>&1 || fail "$(cat out.txt)"
unwarned; has_text disk/etc/nsswitch.conf rescue
