# A package has `ensure: latest` and `hold: true`, and a new version appears. dnf 5 hides locked versions from `repoquery --upgrades`.
# Right: ccm upgrades it, as package.md says. Without dnf5, a wrapper gives dnf 4 that behaviour of dnf 5.4.
# Tier: system
. "$LIB/dnf.sh"
empty_dnf
command -v dnf5 >/dev/null || { mv /usr/bin/dnf /usr/bin/dnf.real; install /dev/stdin /usr/bin/dnf; } <<'END'
#!/bin/sh
locks=/etc/dnf/versionlock.toml
case "$*" in
    *'versionlock add'*) printf '[[packages]]\nname = "app"\n[[packages.conditions]]\ncomparator = "="\n' >$locks; exit ;;
    *'versionlock delete'*) : >$locks; exit ;;
    *upgrade*) [ ! -s $locks ] || exit 0 ;;
esac
exec dnf.real "$@"
END
manifest <<<'- package: [app: {ensure: latest, hold: true, refresh: 0s}]'
rpm_of app 1; quietly createrepo_c /srv/main; applies
rpm_of app 2; quietly createrepo_c /srv/main; applies
rpm --quiet -q app-2 || fail "reported as stable, but the version is $(rpm -q app)"
stable
manifest <<<'- package: [app: {ensure: latest, hold: false, refresh: 0s}]'
manifest unaware.yaml <<<'- package: [app: {ensure: latest, refresh: 0s}]'
rpm_of app 3; quietly createrepo_c /srv/main; refuses 4 'is available' unaware.yaml; applies
rpm --quiet -q app-3 || fail "released, but the version is $(rpm -q app)"
