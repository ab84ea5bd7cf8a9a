# Installs, upgrades and removes a package by a name that it provides.
# Right: each converges.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    pack main lib4 1 Provides lib; pack main tool 1; index main
    wants 'lib: {ensure: present}' 'tool: {ensure: present}'; converges
    pack main lib4 2 Provides lib; index main
    wants 'lib: {ensure: latest, refresh: 0s}'; applies; has lib4 2 || fail "not upgraded"
    wants 'lib: {ensure: absent}' 'lib4: {ensure: present}'; applies; has lib4 || fail "the wanted provider was removed"
    wants 'lib: {ensure: absent}'; applies; ! has lib4 || fail "the provider stays"
    stable
}
with apt dnf apk opkg
