# Two files that the lists know stand around a package that is only named, and in separate lists. The mirror cannot be reached.
# Right: only the named package fails.
# Tier: slow
. "$LIB/package-mirror.sh"
check() {
    for source in main site; do build $source app 1 Depends lib; build $source lib 1; done
    build main tool 1; use_mirror; plug; unplug
    { packages "$(from_file app)" 'tool: {ensure: present}'; echo '- exec: [/bin/true: {}]'; packages "$(from_file lib)"; } | manifest
    refused 'package#tool failed'; come_from site app lib
    says 'Failed Resources: *1$'
    # apk keeps the wish for a package that it could not download.
    [ "$manager" != apk ] || drop tool
    drop app lib
}
with apt dnf apk opkg
