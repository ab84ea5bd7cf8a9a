# A bundle copies a folder with a key. 0.4.0, under a strict umask, has left the key 0644 in a directory with 0700.
# Right: the directory stays closed, whatever the umask.
. "$LIB/slips.sh"
install -d /srv/app; install -d -m 700 /srv/app/tls; echo secret | install -m 644 /dev/stdin /srv/app/tls/key
umask 077; mkdir -p site/app/tls; echo secret >site/app/tls/key
manifest site/manifest.yaml <<<'- file: [/srv/app: {ensure: directory, source: app, recurse: true}]'
quietly ccm bundle keygen -s key -p key.pub; quietly ccm bundle create site -o site.ccm --key key; tar czf site.tgz site
for archive in site.tgz 'site.ccm --key key.pub'; do
    chmod 700 /srv/app/tls; chmod 644 /srv/app/tls/key
    umask 077; applies $archive; has_modes 700 /srv/app/tls
    umask 027; stable $archive; has_modes 700 /srv/app/tls
done
