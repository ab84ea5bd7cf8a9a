# Adds a source with a newer version, and later wants a package and a version that the lists do not have yet.
# Right: all are installed, without `refresh`.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    pack main base 1; pack main runtime 1; pack vendor runtime 2; index main; index vendor; add base
    { echo "- file: {name: $(source_file vendor), $FILE, content: \"$(source_line vendor)\\n\"}"; packages 'runtime: {ensure: present}'; } | manifest
    converges; has runtime 2 || fail "not from the new source"
    pack main late 1; index main
    wants 'late: {ensure: present}'; converges
    pack main late 2; index main
    wants "late: {ensure: $(version 2)}"; converges
}
with apt dnf apk opkg
