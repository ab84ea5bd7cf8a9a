# A site copies its folder `rootfs` over /. Root has the umask 027, and applies the site as a tarball.
# Right: what is private stays private, and no directory of the machine is closed.
mkdir -p site/rootfs/{etc,srv/{open,keys,spool,www}} /srv/{www,spool}
touch site/rootfs/srv/{open/page,keys/key}
chmod 700 site/rootfs/srv/{keys,www}; chmod 400 site/rootfs/srv/keys/key; chmod 664 site/rootfs/srv/open/page
chmod 1777 {site/rootfs,}/srv/spool
manifest site/manifest.yaml <<<'- file: [/: {ensure: directory, source: rootfs, recurse: true}]'
tar czf site.tgz site
umask 027
applies site.tgz
has_modes '755 755 644 700 400 755 1777' /etc /srv/{open{,/page},keys{,/key},www,spool}
stable site.tgz

# If the manifest is private too, the modes only show the umask of the author.
rm -r /srv/open
tar czf private.tgz --mode go= site
applies private.tgz
has_modes '755 755' /etc /srv/open
