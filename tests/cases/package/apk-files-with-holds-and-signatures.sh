# One file is wanted in its exact version, and another is held. The mirror has newer versions, and one package was altered there.
# Right: an upgrade leaves both alone, and the altered dependency of an unsigned file is not installed.
# Tier: slow
. "$LIB/package-mirror.sh"
check() {
    for name in app other; do build site $name 1; build main $name 2; done
    build main lib 1; use_mirror; plug
    wants 'app: {ensure: present, source: /srv/site/app-1-r1.apk}' 'other: {ensure: latest, source: /srv/site/other-1-r1.apk, hold: true}'
    applies; quietly apk upgrade
    has_text /opt/app 'site 1'; has_text /opt/other 'site 1'
    build altered lib 1; cp "$file" /srv/main/*/
    build site third 1 Depends lib; carry third-1
    ends 4 ccm apply site.tgz
    [ ! -e /opt/lib ] || fail "the altered package was installed"
}
with apk
