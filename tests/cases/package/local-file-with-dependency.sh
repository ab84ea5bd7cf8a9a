# Installs a file whose dependency is on the mirror, on an image without lists.
# Right: both are installed.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    pack main lib 1; index main; pack local app 1 Depends lib
    wants "app: {ensure: present, source: $file}"
    converges; has app && has lib || fail "not installed"
}
with apt dnf apk opkg
