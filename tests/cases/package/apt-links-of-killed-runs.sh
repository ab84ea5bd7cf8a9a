# Killed runs, also of ccm 0.6.0, have left links in apt's cache. The user has links there too.
# Right: a real run removes those of ccm before apt reads them, and also if it is stable. A displaced download returns.
# Tier: slow
. "$LIB/package-mirror.sh"
CACHE=/var/cache/apt/archives SITE=/tmp/ccm-unpacked-0123456789abcdef
links() { find $CACHE -type l -printf '%P\n' | sort | xargs; }
check() {
    build main app 1; build user app 1; use_mirror; plug
    install -d -o nobody $SITE; cp "$file" $SITE/app.deb; ln -sr $SITE/app.deb $CACHE/app_1-1_all.deb
    wants 'app: {ensure: present}'; applies; come_from main app

    ln -sr /media/stick/a.deb $CACHE/own_1_all.deb; ln -sr /srv/ccm-unpacked-mine/a.deb $CACHE/own_2_all.deb; own=$(links)
    mkdir $CACHE/ccm-private
    for name in one_1_all.deb twice_1_all.deb{,~.deb} ccm-private/one_1_all.deb; do ln -sr $SITE/gone.deb "$CACHE/$name"; done
    ln -sr /tmp/two.deb $CACHE/two_1_all.deb; echo download >$CACHE/two_1_all.deb~.deb; all=$(links)
    applies --noop m.yaml; [ "$(links)" = "$all" ] || fail "the dry run has changed the cache"
    stable; [ "$(links)" = "$own" ] || fail "the cache has the links $(links)"
    has_text $CACHE/two_1_all.deb download
}
with apt
