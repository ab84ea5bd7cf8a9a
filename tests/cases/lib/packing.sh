# The files of a site that go into a tarball or a bundle.

# packs: makes a bundle of ./site. Its members are in members.txt.
packs() {
    [ -e key ] || quietly ccm bundle keygen -s key -p key.pub
    ends 0 ccm bundle create site -o site.ccm --key key
    tar tf site.ccm >members.txt && grep -qx manifest.yaml members.txt || fail "the bundle has no manifest"
}
# apple_double FILE: writes the companion that the tar of macOS adds for a file with extended attributes.
apple_double() { { printf '\0\5\26\7\0\2\0\0Mac OS X        '; head -c 139 /dev/zero; } >"$(dirname "$1")/._$(basename "$1")"; }
