# A file recommends a package of the mirror. First the mirror cannot be reached, but its lists are there; then it is back.
# Right: the file is installed alone, with a warning, and the lists stay. Only a resource for the other package fails.
# With the mirror, the recommended package comes too.
# Tier: slow
. "$LIB/package-mirror.sh"
lists() { find /var/lib/apt/lists /var/cache/apt/archives /var/opkg-lists -type f ! -name lock -exec sha256sum {} + 2>/dev/null | sort; }
check() {
    build main extra 1; build site vendor 1 Recommends extra; use_mirror
    if [ "$manager" = apt ]; then
        printf '%s\n' 'Types: deb' 'URIs: http://127.0.0.1:8099/' 'Suites: ./' 'Trusted: yes' >/etc/apt/sources.list.d/main.sources
        rm /etc/apt/sources.list
    fi
    plug; unplug; before=$(lists)
    wants "$(from_file vendor)"; converges; come_from site vendor
    says 'recommended packages could not be fetched'
    [ "$(lists)" = "$before" ] || fail "the lists or the cache have changed"
    drop vendor
    { packages "$(from_file vendor)"; echo '- exec: [/bin/true: {}]'; packages "extra: {ensure: $(version 1)}"; } | manifest
    refused 'package#extra failed'; come_from site vendor
    drop vendor; plug
    if [ "$manager" != opkg ]; then
        wants "$(from_file vendor 'ensure: present, recommends: false')"; applies
        ! has extra || fail "the recommended package is installed"
        drop vendor
    fi
    wants "$(from_file vendor)"; applies; come_from site vendor; come_from main extra
    ! grep -q 'could not be fetched' out.txt || fail "a needless warning"
    unplug; drop vendor extra
}
with apt dnf opkg
