# One update changes a file, a mode and a link, adds nested folders, and drops a file and a folder.
# Right: one run does all of it, and the next changes nothing.
. "$LIB/large-overlay.sh"
overlay 6 3; sed -i 's/recurse: true/&, purge: true/' site/manifest.yaml
share=site/overlay/usr/share; ln -s p1 $share/current; tar czf site.tgz site; applies site.tgz
echo new >$share/p1/f1.conf; chmod 755 $share/p2/f1.conf; ln -sfn p2 $share/current
mkdir -p $share/p3/a/b; echo deep >$share/p3/a/b/c; rm -r $share/p4/f1.conf $share/p5
tar czf site.tgz site; applies site.tgz; copied; stable site.tgz
[ -x /srv/root/usr/share/p2/f1.conf ] || fail "the mode is old"
