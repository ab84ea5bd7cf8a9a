# Files and symlinks of the site are hard links of each other, so tar stores the later ones as links. One file is packed twice.
# Right: all arrive, each with its mode.
. "$LIB/overlay.sh"
cd site/overlay/etc || exit
ln motd issue; install -m 600 motd key; ln key key.old; install motd run; ln run start; ln -s motd link; ln -P link twin
cd /case || exit
for road in tarball bundle ssh; do rm -rf /out; arrives $road; same_tree; done
rm -r /out; tar cf site.tar site site/overlay/etc/motd; applies site.tar; same_tree
