# The mirror has other builds of two files. The site's library needs a package of the mirror, which needs the second file.
# Right: both files are installed, and the rest comes from the mirror, also beside a package that is only named.
# Tier: slow
. "$LIB/package-mirror.sh"
check() {
    build main app 1 Depends lib; build main lib 1; build main core 1; build main middle 1 Depends core; build main tool 1
    export SIGNED=1
    build site app 1 Depends lib; build site lib 1 Depends middle; build site core 1
    use_mirror; plug
    wants "$(from_file app)" "$(from_file lib)" "$(from_file core)"
    converges; come_from site app lib core; come_from main middle
    drop app lib middle core
    wants "$(from_file app)" 'tool: {ensure: present}' "$(from_file lib)" "$(from_file core)"
    converges; come_from site app lib core; come_from main middle tool
    [ ! -e /var/lib/ccm/package-files ] || fail "downloads are left"
    unplug; drop app lib middle core tool
}
with apt dnf apk opkg
