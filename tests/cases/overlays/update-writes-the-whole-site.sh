# A board has /tmp on its card. A new tarball changes 20 small files, and not its program of 12 MB.
# Right: the run does not flush the whole card, which would write the unpacked program. Its bytes are not counted, since another case may `sync`.
# Tier: slow
. "$LIB/large-overlay.sh"
. "$LIB/ext4.sh"
one_disk; overlay 2 10; program app 12; tar czf site.tgz site; applies site.tgz
sed -i s/option/setting/ site/overlay/usr/share/*/*; tar czf site.tgz site
traced ccm apply site.tgz; copied
exits 1 grep -qE '^(syncfs|sync)\(' trace.* || fail "the update flushes the whole file system"
