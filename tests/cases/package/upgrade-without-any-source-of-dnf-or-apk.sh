# The user upgrades all packages, and sources are gone. dnf may skip them or not.
# Right: the resource fails if none is left.
# Tier: system
. "$LIB/package-managers.sh"
check() {
    for name in main more; do pack $name $name 1; index $name; done
    echo -e "$(source_line more)" >"$(source_file more)"
    wants '"*": {ensure: latest, refresh: 1s}'; stable
    rm -r /srv/more; sleep 2; stable
    rm -r /srv/main; sleep 2; refused 'no source of packages'
    [ $manager = dnf ] || return 0
    echo skip_if_unavailable=1 >>/etc/dnf/dnf.conf; quietly dnf clean all
    wants '"*": {ensure: latest}'; refused 'no source of packages'
}
with dnf apk
