# A tarball's `source` is a symlink that leads out of the site.
# Right: ccm does not read that file.
. "$LIB/overlay.sh"
echo private >/root/private; ln -s /root/private site/motd
manifest site/manifest.yaml <<<'- file: [/etc/mark: {source: motd}]'
ends 4 send tarball; says 'symlink site/motd -> /root/private leads out'; [ ! -e /etc/mark ] || fail "the file was read"
