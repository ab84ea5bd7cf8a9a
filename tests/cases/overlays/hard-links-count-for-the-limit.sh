# A small tarball has a file of 100 MiB with three further names.
# Right: it is refused like any other tarball that unpacks to more than 256 MiB.
# Tier: slow
. "$LIB/overlay.sh"
truncate -s 100M site/large; for name in a b c; do ln site/large site/$name; done
tar czSf site.tgz site; refuses 1 'more than 256 MiB' site.tgz; [ ! -e /out ] || fail "a part is applied"
