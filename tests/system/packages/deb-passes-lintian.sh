# Debian's checker reads our package, and dpkg verifies its files.
# Right: no error and no warning, except about the maintainer's address, which only a packager can give. The manual pages have a date.
need lintian
package=$(echo /files/old/*.deb)
ends 0 lintian --allow-root --fail-on error,warning --suppress-tags malformed-contact,bogus-mail-host-in-debian-changelog "$package"
dpkg -x "$package" root && dpkg -e "$package" control || fail "cannot unpack"
(cd root && md5sum --quiet -c ../control/md5sums) || fail "wrong checksums"
day=$(date -u -r root/usr/bin/ccm +%F)
[ "$(zcat root/usr/share/man/man?/*.gz | grep -c "^\.TH .* \"$day\" ")" = 3 ] || fail "the manual pages lack the date $day"
