# A build script makes the web pages in a folder of `mktemp -d`, which has the mode 0700, and moves that into the site.
# Right: the web root stays readable, from a tarball and from a bundle.
mkdir site /srv/www; pages=$(mktemp -d); echo hello >"$pages/index.html"; mv "$pages" site/www
manifest site/manifest.yaml <<<'- file: [/srv/www: {ensure: directory, source: www, recurse: true}]'
tar czf site.tgz site
quietly ccm bundle keygen -s sign.key -p sign.pub; ends 0 ccm bundle create site -o site.ccm --key sign.key
works site.tgz; has_modes '755 644' /srv/www /srv/www/index.html
stable site.ccm --key sign.pub; has_modes '755 644' /srv/www /srv/www/index.html
