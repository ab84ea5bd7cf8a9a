# Removes dns while dns-full, which provides that name, is installed.
# Right: dns-full stays, also when the lists and the mirror are lost.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    pack main dns 1; pack main dns-full 1 Provides dns; index main; add dns-full
    wants 'dns: {ensure: absent}'; stable
    rm -rf /srv/main /var/opkg-lists /var/lib/apt/lists/* /var/cache/dnf/*
    [ "$manager" != dnf ] || echo skip_if_unavailable=1 >>/etc/yum.repos.d/ours.repo
    ccm apply m.yaml >out.txt 2>&1; has dns-full || fail "removed"
}
with apt dnf apk opkg
