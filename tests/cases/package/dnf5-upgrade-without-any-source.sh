# The user upgrades all packages on Fedora, which has dnf 5, and no source can be reached.
# Right: the resource fails, as package.md says and as it does with dnf 4.
# Tier: system
. "$LIB/dnf5.sh"
check() {
    pack main base 1; index main; as_dnf5
    wants '"*": {ensure: latest, refresh: 1s}'; stable
    rm -r /srv/main; sleep 2; refused 'no source of packages'
    echo skip_if_unavailable=1 >>/etc/dnf/dnf.conf; refused 'no source of packages'
}
with dnf
