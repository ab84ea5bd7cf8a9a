# An overlay replaces the empty password and the vendor's key of a base image, and later drops these files.
# Right: the site's files stay. The vendor's key is nowhere in the image.
. "$LIB/overlay-revisions.sh"
. "$LIB/admins.sh"
need ssh-keygen
put image/etc/passwd 'root:x:0:0::/root:/bin/sh'; put image/etc/group root:x:0:; put image/etc/shadow 'root::::::::'; chmod 600 image/etc/shadow
put image/root/.ssh/authorized_keys "$(public_key vendor)"; chmod 700 image/root{,/.ssh}
put overlay/etc/motd; release 1
put overlay/etc/shadow 'root:*:::::::'; put overlay/root/.ssh/authorized_keys "$(public_key ours)"; release 2
applies --root image 2.tgz; applies --root image 1.tgz
has_text image/etc/shadow 'root:*:::::::'; has_text image/root/.ssh/authorized_keys "$(cat ours.pub)"
exits 1 grep -rqF "$(cut -d' ' -f2 vendor.pub)" image || fail "the vendor's key is still in the image"
