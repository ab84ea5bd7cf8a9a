# A role is a tarball with a `checksum`.
# Right: the right checksum passes, and another one keeps the role from running.
. "$LIB/large-overlay.sh"
overlay 1 1; tar czf role.tgz site
echo "- apply: [role.tgz: {checksum: $(echo other | sha256sum | head -c 64)}]" | manifest
refuses 4 'the checksum of'; [ ! -e /srv/root ] || fail "the role has run"
echo "- apply: [role.tgz: {checksum: $(sha256sum <role.tgz | head -c 64)}]" | manifest
applies; copied
