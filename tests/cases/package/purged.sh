# Purges a package.
# Right: it is removed. With apt its configuration goes, also after an earlier removal, and that of a dependant stays.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    if [ "$manager" = apt ]; then
        for name in app plugin; do mkdir -p $name/{etc,DEBIAN}; touch $name/etc/$name.conf; echo /etc/$name.conf >$name/DEBIAN/conffiles; done
    fi
    pack main app 1; pack main plugin 1 Depends app; index main; add app
    [ "$manager" != apt ] || { add plugin; quietly apt-mark auto plugin; }
    wants 'app: {ensure: purged}' 'unknown: {ensure: purged}'
    converges; ! has app && [ ! -e /etc/app.conf ] || fail "not purged"
    [ "$manager" = apt ] || return 0
    [ -e /etc/plugin.conf ] || fail "the dependant was purged"
    wants 'plugin: {ensure: purged}'
    converges; [ ! -e /etc/plugin.conf ] || fail "the configuration of a removed package stays"
}
with apt dnf apk opkg
