# A target has small RAM disks at /tmp and /run, and room on its card.
# Right: a larger folder arrives, and so does a tarball that only grows too large when it is unpacked. Nothing stays behind.
. "$LIB/ssh.sh"
need sshd ssh busybox strip
target gate 2201; installed
for directory in /tmp /run; do quietly on gate mount -o remount,size=2m $directory; done
mkdir site; yes | head -c 3M >site/large
manifest site/manifest.yaml <<<'- file: [/srv/large: {ensure: present, source: large}]'
tar cf site.tar site; tar czf site.tgz site
for name in site site.tar site.tgz; do
    on gate rm -f /srv/large; applies --host gate $name
    on gate cmp /srv/large - <site/large || fail "$name: the file differs"
    within 10 no_sites gate || fail "$name stays: $(sites gate)"
done
