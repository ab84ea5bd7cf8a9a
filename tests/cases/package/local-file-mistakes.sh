# Names a file that is missing, damaged, or has another package or version.
# Right: the run and the dry run say so, and nothing is installed.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    pack local app 1; ending=${file##*.}; echo '<html>' >"page.$ending"; cp "$file" app.bin
    for flag in --noop --no-sync; do
        wants "other: {ensure: present, source: $file}"; refused 'contains package app, not other' $flag
        wants "app: {ensure: '2', source: $file}"; refused 'has version .*, not 2' $flag
        wants "app: {ensure: present, source: lost.$ending}"; refused 'does not exist' $flag
        wants "app: {ensure: present, source: page.$ending}"; refused 'cannot be read as a package' $flag
        wants "app: {ensure: present, source: app.bin}"; refused "must end with .$ending" $flag
    done
    ! has app || fail "installed"
    wants "app: {ensure: absent, source: lost.$ending}"; stable
}
with apt dnf apk opkg
