# Holds a package, moves it to another version, and releases it.
# Right: an upgrade of the system leaves it alone until then, also after a change that has failed.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    [ "$manager" != dnf ] || [ -e /etc/dnf/plugins/versionlock.conf ] || need /etc/dnf/plugins/versionlock.conf
    upgrade() {
        case $manager in
            apt) apt-get update; apt-get -y upgrade ;;
            dnf) dnf -y --refresh upgrade ;;
            apk) apk update; apk upgrade ;;
            opkg) opkg update; opkg upgrade app ;;
        esac >/dev/null 2>&1
    }
    pack main app 1; index main
    wants 'app: {ensure: present, hold: true}'; converges
    pack main app 2; index main; upgrade; has app 1 || fail "not held"
    wants "app: {ensure: $(version 2), hold: true}"; converges
    wants "app: {ensure: $(version 9), hold: true}"; refused failed
    pack main app 3; index main; upgrade; has app 2 || fail "not held at its new version"
    wants 'app: {ensure: present, hold: false}'; converges
    upgrade; has app 3 || fail "not released"
}
with apt dnf apk opkg
