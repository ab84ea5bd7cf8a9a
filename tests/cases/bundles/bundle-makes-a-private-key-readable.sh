# A site copies a tree with a private key and an empty directory. It is applied from its folder, and later as a bundle.
# Right: the key stays private, and `purge` leaves the directory. The umask of a checkout makes nothing private.
umask 022; mkdir -p site/tls/{empty,private}; touch site/tls/{site.crt,site.key,private/a}
chmod 600 site/tls/site.key; chmod 700 site/tls/private
manifest site/manifest.yaml <<<'- file: [/srv/tls: {ensure: directory, source: tls, recurse: true, purge: true}]'
cp site/manifest.yaml site/nas.yaml
quietly ccm bundle keygen -s key -p key.pub
for named in site site/nas.yaml; do
    applies $named
    ends 0 ccm bundle create $named -o site.ccm --key key
    stable site.ccm --key key.pub
    rm -r /srv/tls; umask 027; applies site.ccm --key key.pub; umask 022
    has_modes '755 644 600 755 700' /srv/tls/{,site.crt,site.key,empty,private}
done
rm -r /srv/tls; chmod -R go= site
ends 0 ccm bundle create site -o site.ccm --key key; applies site.ccm --key key.pub
has_modes '755 644' /srv/tls/{,site.crt}
