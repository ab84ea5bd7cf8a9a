# A tarball and a bundle carry 260 MiB of container images to a machine without a network, which has room.
# Right: they are applied as the folder is. A pipe has no size by which to tell a bomb, so its limit stays.
# Tier: system
. "$LIB/packing.sh"
mkdir site && truncate -s 260M site/images
manifest site/manifest.yaml <<<'- file: [/srv/images: {ensure: present, source: images}]'
tar cf site.tar site
applies site.tar
cmp -s site/images /srv/images || fail "not copied"
stable - <site.tar
refuses 1 'more than 256 MiB' - < <(cat site.tar)
grep -q 'or unpack it, and apply the folder' out.txt || fail "no advice: $(cat out.txt)"
rm site.tar; packs
stable site.ccm --key key.pub
nothing_unpacked
