# The data has a small factor. A file prints it.
# Right: the file has that value.
. "$LIB/printed-data.sh"
prints '{{ Data.factor }}'; add_data '{factor: 0.000001}'
applies; awk '$1 == 0.000001 { ok = 1 } END { exit !ok }' /etc/out || fail "the file has $(cat /etc/out)"
