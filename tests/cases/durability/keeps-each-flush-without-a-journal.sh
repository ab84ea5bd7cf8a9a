# A run creates 20 files on an ext4 without a journal, which keeps no order.
# Right: each file and its directory are flushed.
. "$LIB/ext4.sh"
card -O ^has_journal; flushes_each_file
