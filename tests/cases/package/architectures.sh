# Wants a library that is installed only for a foreign architecture, and a program that exists only for it.
# Right: a name means what it means to apt.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    native=$(dpkg --print-architecture); dpkg --add-architecture m68k
    for arch in "$native" m68k; do ARCH=$arch deb main lib 1 'Multi-Arch: same'; done
    ARCH=m68k deb main game 1; publish main
    wants 'lib:m68k: {ensure: present}' 'game: {ensure: present}'; converges
    wants 'lib: {ensure: present}'; converges; installed "lib:$native" || fail "not installed"
    wants 'lib: {ensure: absent}' 'lib:m68k: {ensure: present}'; converges
}
with apt
