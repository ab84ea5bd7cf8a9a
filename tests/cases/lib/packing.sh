# The files of a site that go into a tarball or a bundle.

# packs: makes a bundle of ./site. Its members are in members.txt.
packs() {
    [ -e key ] || quietly ccm bundle keygen -s key -p key.pub
    ends 0 ccm bundle create site -o site.ccm --key key
    tar tf site.ccm >members.txt && grep -qx manifest.yaml members.txt || fail "the bundle has no manifest"
}
# apple_double FILE: writes the companion that the tar of macOS adds for a file with extended attributes.
apple_double() { { printf '\0\5\26\7\0\2\0\0Mac OS X        '; head -c 139 /dev/zero; } >"$(dirname "$1")/._$(basename "$1")"; }
# ram_disk DIRECTORY OPTIONS: mounts a tmpfs.
ram_disk() { mount -t tmpfs -o "$2" none "$1" || fail "setup: no RAM disk at $1"; }
# available_memory KIB [ROOT]: /proc/meminfo reports this much, and no caches or swap.
available_memory() {
    local file; file=$(mktemp -p "$PWD")
    printf 'MemTotal: 65536 kB\nMemFree: %s kB\nMemAvailable: %s kB\n' $(($1 + 1024)) "$1" >"$file"
    mount --bind "$file" "${2:-}/proc/meminfo" || fail "setup: the memory stays"
}
# nothing_unpacked: no private folder of ccm may be left.
nothing_unpacked() { [ -z "$(find /tmp /run /var/tmp / -maxdepth 1 -name 'ccm-unpacked-*')" ] || fail "unpacked files stay behind"; }
