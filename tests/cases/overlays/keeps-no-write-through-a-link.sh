# A tarball has a file or another symlink below one of its symlinks.
# Right: it is refused, and nothing is written there.
. "$LIB/overlay.sh"
mkdir -p /elsewhere other/site/door; ln -s /elsewhere site/door; echo x >other/site/door/file; ln -s x other/site/door/link
for name in file link; do
    tar cf site.tar site; tar rf site.tar -C other site/door/$name
    refuses 1 'site/door is a symlink' site.tar; [ -z "$(ls /elsewhere)" ] || fail "written through the link"
done
