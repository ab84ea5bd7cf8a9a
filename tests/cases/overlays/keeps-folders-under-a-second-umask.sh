# A site is checked out under the umask 022. A later pull under 027 creates the overlay's bin, with one program.
# Right: that folder looks private, but a tarball or bundle does not close /usr/bin.
. "$LIB/overlay-checkout.sh"
copy_to /usr; (umask 027; put bin/hello)
for road in tarball bundle; do arrives $road; has_modes 755 /usr/bin; done
