# A board without SHA instructions applies a signed bundle with a program of 4 MB at each boot.
# Right: a converged run takes at most 40 instructions for each byte, beyond those of a bundle without the program.
# Tier: slow
. "$LIB/large-overlay.sh"
overlay 1 5; quietly ccm bundle keygen -s site.key -p site.pub
converged() {
    quietly ccm bundle create site -o "$1.ccm" --key site.key --counter "$1"; applies --key site.pub "$1.ccm"
    counted ccm apply --key site.pub "$1.ccm"; copied
}
converged 1; without=$count
program app 4; converged 2; each=$(((count - without) / 4000000))
[ $each -le 40 ] || fail "$each instructions for each byte, not at most 40"
