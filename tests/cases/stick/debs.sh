# A device without its mirror gets packages from the role `debs`. It prefers a release, and its clock has jumped back.
# Right: it installs what it lacks and every upgrade, skips what only another device needs, and never downgrades.
. "$LIB/debs-role.sh"
manifest site/manifest.yaml <<'END'
- apply: [debs: {}]
- package: [app, "*": {ensure: latest, refresh: 0s}]
END
quietly ccm bundle keygen -s site.key -p site.pub
# visit BUNDLE: applies it twice, while the mirror is gone.
visit() {
    mv /srv/main /srv/gone
    applies --format report --key site.pub --allow-rollback "$1"
    ! grep warning: out.txt || fail "the run warns"
    stable --key site.pub --allow-rollback "$1"
    mv /srv/gone /srv/main
}
deb main library 1:1; deb main extra 1; deb main app 1 'Depends: library' 'Recommends: extra'; deb main viewer 2; publish main
sed 's/editor/viewer/' devices/first.status >devices/second.status
fetches app; has_pool 'Packages app_1_all.deb library_1%3a1_all.deb viewer_2_all.deb'
quietly ccm bundle create site -o old.ccm --key site.key --name site --counter 1
echo 'APT::Default-Release "bookworm";' >/etc/apt/apt.conf.d/99release
visit old.ccm
installed app 1 && installed library 1:1 && ! installed viewer && ! installed extra || fail "the device has: $(dpkg-query -W)"

rm /etc/apt/apt.conf.d/99release
deb main editor 2; deb main library 1:2; publish main
fetches app
quietly ccm bundle create site -o new.ccm --key site.key --name site --counter 2
touch -h -d '+1 year' /var/lib/apt/lists/* /var/lib/site-debs/*
visit new.ccm
installed editor 2 && installed library 1:2 || fail "no upgrade: $(dpkg-query -W)"
[ ! -e /var/lib/site-debs/library_1%3a1_all.deb ] || fail "the old pool stays on the device"
visit old.ccm
installed editor 2 && installed library 1:2 || fail "a downgrade: $(dpkg-query -W)"
