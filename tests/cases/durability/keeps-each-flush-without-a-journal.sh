# A run creates 20 files on an ext4 without a journal, which keeps no order.
# Right: each file and its directory are flushed.
. "$LIB/ext4.sh"
need strace
card -O ^has_journal; files 20 new | manifest
ends 0 strace -f -o calls.txt -e trace=fsync,fdatasync ccm apply m.yaml; has_files 20 new
[ "$(grep -c 'sync(' calls.txt)" -ge 40 ] || fail "only $(grep -c 'sync(' calls.txt) flushes"
