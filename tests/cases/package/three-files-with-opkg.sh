# Installs three files that need each other from one tarball with opkg, with and without lists and a mirror.
# Right: the given files are installed, not the mirror's builds, and the second run is stable.
# Tier: slow
. "$LIB/package-tarball.sh"
with opkg
