# The overlay in a tarball has 400 files, and gets one symlink.
# Right: a converged run takes at most 15 % more instructions than without it.
# Tier: slow
. "$LIB/large-overlay.sh"
overlay 20 20; tar czf site.tgz site; applies site.tgz
counted ccm apply site.tgz; without=$count
mkdir site/overlay/etc; ln -s /run/resolv.conf site/overlay/etc/resolv.conf; tar czf site.tgz site; applies site.tgz
counted ccm apply site.tgz; copied
percent "$count" "$without" 115 "instructions, of a site without a symlink"
