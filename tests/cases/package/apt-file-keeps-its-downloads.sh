# The mirror has another build of a file, and its dependency. apt's cache is in another folder.
# Right: the downloaded dependency stays in that cache, unless a hook empties it, as in Docker images.
# Tier: slow
. "$LIB/package-mirror.sh"
CACHE='/srv/my cache'
cached() { find "$CACHE" \( -name '*.deb' -o -name 'ccm*' \) -printf '%y %P\n'; }
check() {
    for source in main site; do build $source app 1 Depends lib; done
    build main lib 1; use_mirror; plug; carry app-1
    mkdir "$CACHE"; echo "Dir::Cache::archives \"$CACHE\";" >/etc/apt/apt.conf.d/cache
    applies site.tgz; come_from site app
    [ "$(cached)" = 'f lib_1-1_all.deb' ] || fail "the cache has $(cached)"

    drop app lib; CACHE=/var/cache/apt/archives
    echo "DPkg::Post-Invoke {\"rm -f $CACHE/*.deb\";};" >/etc/apt/apt.conf.d/cache
    applies site.tgz; come_from site app
    [ -z "$(cached)" ] || fail "the emptied cache has $(cached)"
}
with apt
