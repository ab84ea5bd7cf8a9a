# Three of 100 files change, on a disk where another program has much to write.
# Right: ccm does not wait for that program's data.
# Tier: slow
. "$LIB/ext4.sh"
card; files 100 old | manifest; applies
written_kib() { local fields; read -ra fields <"/sys/dev/block/$(mountpoint -d /disks/card)/stat"; echo $((fields[6] / 2)); }
# The kernel, or a `sync` of another case, can write that data at any time. So one quiet run of five is enough.
for _ in {1..5}; do
    rm -f /srv/f{10,50,90} /srv/busy; sync -f /srv
    head -c 20M /dev/urandom >/srv/busy
    before=$(written_kib); applies; kib=$(($(written_kib) - before))
    has_files 100 old
    [ $kib -ge 4096 ] || break
done
[ $kib -lt 4096 ] || fail "$kib KiB were written"
