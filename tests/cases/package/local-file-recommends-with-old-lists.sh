# A package file recommends a package of which the mirror now has only a newer file than the lists know.
# Right: the lists are fetched again, and both are installed.
. "$LIB/package-mirror.sh"
check() {
    pack main extra 1; use_mirror; plug
    mv "$file" /srv/main/extra-new.deb; index main
    pack site vendor 1 Recommends extra; wants "vendor: {ensure: present, source: $file}"
    applies; has vendor && has extra || fail "the recommended package is missing"
}
with apt
