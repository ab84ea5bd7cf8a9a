# A run creates 300 files with few descriptors, and replaces them on a disk that has room for only a few more.
# Right: both succeed.
# Tier: slow
. "$LIB/ext4.sh"
card -m 0; files 300 old | manifest
(ulimit -n 24; applies) || exit; has_files 300 old
free=$(df --output=avail -k /srv | tail -n 1); quietly fallocate -l $((free - 200))K /srv/filler
files 300 new | manifest; applies; has_files 300 new
