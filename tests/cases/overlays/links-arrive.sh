# The user delivers a root overlay with relative, absolute and dangling symlinks, and one with a target of 300 bytes.
# Right: each road gives the tree of a local run. A changed link follows, and tar unpacks the bundle to the same tree.
. "$LIB/overlay.sh"
with_links; ln -s "/$(printf 'long/%.0s' {1..60})" site/overlay/long; ln -s 'a b/./ü//' 'site/overlay/odd name'
for road in tarball bundle ssh; do
    rm -rf /out; arrives $road; same_tree
    ln -sfn "/run/$road" site/overlay/etc/resolv.conf; arrives $road; same_tree
done
ends 0 send bundle; mkdir unpacked; quietly tar xf site.ccm -C unpacked; rm -r /out; mv unpacked/overlay /out; same_tree
