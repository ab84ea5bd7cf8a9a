# A source in a tarball leads through a symlink to a folder outside the site.
# Right: it is refused, also behind a second symlink, and where a copy with that content exists.
. "$LIB/large-overlay.sh"
mkdir -p site/files /srv/outside; echo text >/srv/outside/name
ln -s /srv/outside site/files/out; ln -s files/out site/second
for source in files/out/name ./files//out/name second/name; do
    cp /srv/outside/name /srv/copy
    echo "- file: [/srv/copy: {source: $source}]" | manifest site/manifest.yaml; tar czf site.tgz site
    refuses 4 'leads out of the site' site.tgz
done
