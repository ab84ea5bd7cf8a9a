# apt's cache has the mirror's build of a file in /root, with the same size. The version has an epoch.
# Right: the file is installed, and the cache is as before. The file is also installed if the cache is missing.
. "$LIB/package-mirror.sh"
version() { echo "2:$1-1"; }
cache() { sha256sum /var/cache/apt/archives/*.deb*; }
check() {
    build main app 1; build site app 1; use_mirror; plug
    quietly apt-get -y --download-only install app; before=$(cache)
    chmod 700 /root; mv /srv/site/*.deb '/root/my app.deb'
    wants 'app: {ensure: present, source: /root/my app.deb}'
    converges; has_text /opt/app 'site 1'
    [ "$(cache)" = "$before" ] || fail "the cache has changed"
    drop app; rm -r /var/cache/apt/archives
    applies; has_text /opt/app 'site 1'
    [ -z "$(find /var/cache/apt -name '*.deb*')" ] || fail "a copy is left"
}
with apt
