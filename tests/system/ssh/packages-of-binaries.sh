# The tarball and the Debian package with the binaries of all targets.
# Right: both have the same programs and licences, and lintian has nothing to say, except about the maintainer's address.
need lintian
package=$(echo /files/ccm-binaries_*_all.deb)
ends 0 lintian --allow-root --fail-on error,warning --suppress-tags malformed-contact,bogus-mail-host-in-debian-changelog "$package"
dpkg -x "$package" root && dpkg -e "$package" control && tar -xf /files/ccm-binaries-*.tar.gz || fail "cannot unpack"
(cd root && md5sum --quiet -c ../control/md5sums) || fail "wrong checksums"
ends 0 diff -r -x LICENSE -x THIRD-PARTY-LICENSES root/usr/share/ccm/binaries "ccm-binaries-$(ccm --version)"
ends 0 cmp root/usr/share/doc/ccm-binaries/THIRD-PARTY-LICENSES ccm-binaries-*/THIRD-PARTY-LICENSES
grep -q '^musl [0-9]' ccm-binaries-*/THIRD-PARTY-LICENSES || fail "the licences lack musl"
[ -x "ccm-binaries-$(ccm --version)/ccm-mini-$(ccm --version)-mips-unknown-linux-musl" ] || fail "it has: $(ls ccm-binaries-*)"
