# A device applies a tarball with a program of 2 MB at each boot. It reports to no server.
# Right: a converged run of a plain tar file costs less than hashing that program.
# Tier: slow
. "$LIB/large-overlay.sh"
overlay 1 5; program app 2; tar cf site.tar site; applies site.tar
one_hash; counted ccm apply site.tar; copied
hashes 9 'the tarball'
