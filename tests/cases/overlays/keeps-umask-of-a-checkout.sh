# The checkout was made with the umask 002, below a setgid folder. One tarball has no entry for the site's own folder.
# Right: tarballs and a bundle install nothing that a group may write, and no setgid folder.
. "$LIB/overlay.sh"
chmod -R g+w site; chmod g+s site site/overlay site/overlay/etc
is_closed() { has_modes '644 755' /out/etc/motd /out/etc; rm -r /out; }
for road in tarball bundle; do arrives $road; is_closed; done
tar -C site -czf site.tgz manifest.yaml overlay; applies site.tgz; is_closed
