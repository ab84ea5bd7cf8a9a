# An overlay has a submodule, and a folder that .ccmignore comes to list. A tarball lacks the first, and a bundle the second.
# Right: their files stay, while a deleted file goes.
. "$LIB/overlay-revisions.sh"
mkdir site; cd site || fail "no folder"
for name in lib/a cache/b old rest; do put overlay/opt/$name; done
printf '[submodule "lib"]\n\tpath = overlay/opt/lib\n' >.gitmodules
TO=manifest.yaml revision <<<"$copy"; applies manifest.yaml; cd ..
rm site/overlay/opt/{lib/a,old}; tar czf site.tgz site; applies site.tgz
gone /opt/old; there /opt/lib/a
put site/overlay/opt/lib/a; echo cache >site/.ccmignore
ends 0 ccm bundle keygen -s key -p key.pub; ends 0 ccm bundle create site -o site.ccm --key key
applies site.ccm --key key.pub; there /opt/cache/b
