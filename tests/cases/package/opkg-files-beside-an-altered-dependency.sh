# The feed has other builds of two files, and a dependency of theirs was altered there. opkg has a cache, and its feed in opkg.conf.
# Right: nothing is installed. Once the dependency is repaired, the files are, and it counts as a dependency.
# Tier: slow
. "$LIB/package-mirror.sh"
check() {
    for source in main site; do build $source app 1 Depends lib; build $source lib 1 Depends needed; done
    build main needed 1; cp "$file" right.ipk; use_mirror
    mkdir /var/cache/opkg; { cat /etc/opkg/distfeeds.conf; echo 'option cache /var/cache/opkg'; } >>/etc/opkg.conf; rm /etc/opkg/distfeeds.conf
    plug; build fake needed 1; cp "$file" /srv/main/
    cp /srv/site/*.ipk .; wants 'app: {ensure: present, source: app_1-1_all.ipk}' 'lib: {ensure: present, source: lib_1-1_all.ipk}'
    refused mismatch
    [ -z "$(opkg list-installed)" ] || fail "installed: $(opkg list-installed)"
    cp right.ipk "/srv/main/${file##*/}"
    converges; come_from site app lib; come_from main needed
    sed -n '/^Package: needed/,/^$/p' /usr/lib/opkg/status | grep -q 'Auto-Installed: yes' || fail "the dependency would never be removed"
}
with opkg
