# A board's kernel is older than 4.11, so it lacks openat2 and statx. Its tarball has 400 files.
# Right: a converged run makes at most 1.3 times the system calls that it makes on a new kernel.
# Tier: slow
. "$LIB/large-overlay.sh"
overlay 20 20; tar czf site.tgz site; applies site.tgz
traced ccm apply site.tgz; new=$calls
TRACE='-e inject=openat2,statx:error=ENOSYS' traced ccm apply site.tgz; copied
percent "$calls" "$new" 130 "system calls, of a new kernel"
