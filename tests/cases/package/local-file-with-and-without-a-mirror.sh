# Package files need and recommend packages of the mirror. Later the mirror cannot be reached.
# Right: those packages come from the mirror. Without it, a file that lacks a dependency fails, and is not left half installed.
# Tier: slow
. "$LIB/package-mirror.sh"
check() {
    for name in needed extra far; do pack main $name 1; done
    use_mirror; plug
    pack site one 1 Recommends extra; wants "one: {ensure: present, source: $file}"
    applies; has extra || fail "the recommended package is missing"
    pack site two 1 Depends needed; wants "two: {ensure: present, source: $file}"
    applies; has needed || fail "the dependency is missing"
    unplug
    pack site three 1 Depends far; wants "three: {ensure: present, source: $file}"
    refuses 4 far
    [ -z "$(dpkg --audit)" ] && ! has three || fail "half installed"
}
with apt
