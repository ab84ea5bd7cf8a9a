# A site is checked out under the umask 027. It copies a program to /usr, and later a file that everybody can read there.
# Right: /usr/bin stays open. The second copy fails, since ccm cannot tell whether that file is a key.
. "$LIB/overlay-checkout.sh"
(umask 027; copy_to /usr; put bin/hello)
for road in folder tarball; do arrives $road; has_modes 755 /usr/bin; done
install -D -m 644 /dev/null /usr/share/app/words; (umask 027; put share/app/words); tar czf site.tgz site
for site in site site.tgz; do refuses 4 'would close /usr/share/app/words' $site; has_modes 644 /usr/share/app/words; done
