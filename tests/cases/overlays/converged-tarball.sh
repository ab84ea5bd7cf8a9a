# A device applies a tarball with 1,000 small files at each boot.
# Right: it makes at most a tenth more system calls than a script with tar, `rsync -ac` and rm.
# Tier: slow
. "$LIB/large-overlay.sh"
need rsync
overlay 100 10; tar czf site.tgz site; applies site.tgz
traced ccm apply site.tgz; own=$calls; copied
script='mkdir /tmp/u; tar xzf site.tgz -C /tmp/u; rsync -ac /tmp/u/site/overlay/ /srv/root/; rm -r /tmp/u'
sh -ec "$script"; traced sh -ec "$script"
percent "$own" "$calls" 110 "system calls, of the script"
