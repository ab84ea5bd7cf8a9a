# A package is `latest`, without `refresh`. Its lists are an hour old, then three days, and the source has a new version.
# Right: only the old lists are fetched.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    pack main tool 1; index main; add tool; wants 'tool: {ensure: latest}'; stable
    date_lists() {
        find /etc/{apt,apk,opkg*,yum.repos.d,dnf} -exec touch -d '-900 days' {} + 2>/dev/null
        find /var/{lib/apt,cache/apk,opkg-lists,cache/*dnf*} -exec touch -d "$1" {} + 2>/dev/null
    }
    pack main tool 2; index main
    # apk reads the index of a local source directly.
    [ $manager = apk ] || { date_lists '-1 hour'; stable; }
    date_lists '-3 days'; applies; has tool 2 || fail "no upgrade"
}
with apt dnf apk opkg
