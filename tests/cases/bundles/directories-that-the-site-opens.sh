# A folder of a site is private at first. Its author then opens it. The machine has the usual umask.
# Right: the directory stays private, as with a run from the folder. A new copy is open.
umask 022; mkdir -p site/www/new; touch site/www/new/page
manifest site/manifest.yaml <<<'- file: [/srv/www: {ensure: directory, source: www, recurse: true}]'
quietly ccm bundle keygen -s key -p key.pub; install -D -m 644 key.pub /etc/choria/ccm/keys/site.pub
for archive in site.tgz site.ccm; do
    rm -rf /srv/www
    for mode in 700 755; do
        chmod $mode site/www/new; tar czf site.tgz site; quietly ccm bundle create site -o site.ccm --key key
        applies $archive; has_modes 700 /srv/www/new
    done
    rm -r /srv/www; applies $archive; has_modes 755 /srv/www/new
done
