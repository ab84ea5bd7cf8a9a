# A run replaces a file on ext4. Processors differ in how they pass the arguments of sync_file_range.
# Right: the kernel is asked to write the whole file and to wait, before the rename. Only the directory is flushed.
. "$LIB/ext4.sh"
need strace
card; files 1 old | manifest; applies; files 1 new | manifest
ends 0 strace -f -y -o calls.txt -e trace=sync_file_range,fsync,rename,renameat,renameat2 ccm apply m.yaml
all='SYNC_FILE_RANGE_WAIT_BEFORE|SYNC_FILE_RANGE_WRITE|SYNC_FILE_RANGE_WAIT_AFTER'
grep /srv calls.txt | tr '\n' ' ' | grep -q "^[0-9 ]*sync_file_range([^,]*, 0, 0, $all) = 0 [0-9 ]*rename.* fsync([0-9]*</srv>) *= 0 $" ||
    fail "the calls are: $(grep /srv calls.txt)"
has_files 1 new
