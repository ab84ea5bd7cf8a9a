# The recipes of docs/rescue.md for an empty chroot, and for an initramfs. `cargo xtask initramfs` boots a real one.
# Right: the chroot gets the site's file and nothing else. The installed boot script applies the installed manifest.
. "$LIB/recipes.sh"
. "$LIB/transcript.sh"
# `watch` copies /tmp.
quietly mount -t tmpfs none /tmp
mkdir site; section offline 'A tarball' | block yaml >site/manifest.yaml; echo Welcome >site/motd
# A build for tests may be dynamic.
mkdir /srv/bare
"$LIB/copy-libraries.sh" /usr/local/bin/ccm /srv/bare

recipe rescue 'With only ccm and a tarball'
ln -s /usr/local/bin/ccm .; tar czf site.tgz -C /case site
mapfile -t commands <excerpt.txt
follow '/proc is not mounted'
has_text /srv/bare/etc/motd Welcome
changed_only 'added /srv/bare/@(ccm|site.tgz|etc|etc/motd)'

stand_in update-initramfs; mkdir -p /etc/initramfs-tools/conf.d
recipe rescue 'In an initramfs'
ln -s /checkout/examples .
mapfile -t commands <excerpt.txt
follow
ends 0 /etc/initramfs-tools/hooks/ccm prereqs
mkdir root; mount -t tmpfs none root; mkdir root/etc
rootmnt=$PWD/root ends 0 /etc/initramfs-tools/scripts/init-bottom/ccm
holds grep -q Prepared root/etc/motd
changed_only 'added /etc/@(ccm|initramfs-tools)?(/*)'
