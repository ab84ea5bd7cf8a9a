# A board has /tmp on its card. A new tarball changes 20 small files, and not its program of 12 MB.
# Right: the card receives at most 1.5 MiB.
# Tier: slow
. "$LIB/large-overlay.sh"
. "$LIB/ext4.sh"
one_disk; overlay 2 10; program app 12; tar czf site.tgz site; applies site.tgz
sed -i s/option/setting/ site/overlay/usr/share/*/*; tar czf site.tgz site
measured ccm apply site.tgz; copied
[ "$kib" -le 1536 ] || fail "the update writes $kib KiB, not at most 1536"
