# Wants packages that came as dependencies; what brought them is removed, by ccm or by hand.
# Right: they stay.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    for name in wiki blog; do pack main $name-db 1; pack main $name 1 Depends $name-db; done; index main; add wiki blog
    wants 'wiki: {ensure: absent}' 'wiki-db: {ensure: present}'
    applies; ! grep -q 'also removed' out.txt || fail "removed in between"
    wants 'blog-db: {ensure: present}'; applies; stable
    case $manager in
        apt) quietly apt-get -y autoremove blog ;;
        dnf) quietly dnf -y remove blog ;;
        apk) quietly apk del blog ;;
    esac
    has wiki-db && has blog-db || fail "a wanted package was removed"
}
with apt dnf apk
