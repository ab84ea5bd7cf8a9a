# Removes a package before its dependant, next to it or not, also after installing both.
# Right: one run is enough, and both report their change.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    pack main ppp 1; pack main pppoe 1 Depends ppp; index main
    for between in '' '- exec: {name: "true", creates: /}'; do
        add ppp pppoe
        { packages 'ppp: {ensure: absent}'; echo "$between"; packages 'pppoe: {ensure: absent}'; } | manifest
        converges
    done
    wants 'ppp: {ensure: present}' 'pppoe: {ensure: present}' 'ppp: {ensure: absent}' 'pppoe: {ensure: absent}'
    applies; ! has ppp || fail "not removed at the end"
}
with apt dnf apk opkg
