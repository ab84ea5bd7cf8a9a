# A first run unpacks a local tarball of 2 MB that has no `checksum`.
# Right: its content is hashed once, and a later run still notices a new release.
# Tier: slow
. "$LIB/instructions.sh"
one_hash; mkdir small large; echo x >small/data; blob large/data
for name in small large; do
    tar -cf $name.tar -C $name data
    echo "- archive: [/srv/$name.tar: {url: /case/$name.tar, extract_parent: /srv/$name, creates: /srv/$name/data}]" | manifest $name.yaml
done
counted ccm apply small.yaml; base=$count
counted ccm apply large.yaml; cmp large/data /srv/large/data || fail "wrong content"
count=$((count - base)); echo "$count $hash"; hashes 15 "the archive"
echo new >large/data; tar -cf large.tar -C large data; applies large.yaml
[ "$(</srv/large/data)" = new ] || fail "the new release was not unpacked"
