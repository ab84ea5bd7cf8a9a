# The kernel or a sandbox refuses sync_file_range.
# Right: each file and its directory are flushed.
. "$LIB/ext4.sh"
card
for error in ENOSYS EPERM; do flushes_each_file -e inject=sync_file_range:error=$error; done
