# An overlay with symlinks is applied to an image. Then a source leads out of the site.
# Right: each road gives the same tree in the image, and no road reads that source from the image or the machine.
. "$LIB/overlay.sh"
with_links; mkdir -p /img/etc; cp /etc/{passwd,group,os-release} /img/etc
for road in tarball bundle ssh; do rm -rf /out; ends 0 send $road --root /img; mv /img/out /out; same_tree; done
ln -s /etc/passwd site/overlay/users; also "file: [/a: {source: \"overlay/{{ 'users' }}\"}]"
for road in tarball bundle ssh; do ends 4 send $road --root /img; says 'leads out of the site'; [ ! -e /img/a ] || fail "$road: read"; done
