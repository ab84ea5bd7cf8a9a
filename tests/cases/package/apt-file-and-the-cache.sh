# The mirror has another build of a file. The file is in apt's cache, a hook empties the cache as in Docker images, or a run is stopped or killed.
# Right: the file is installed without a warning, neither the hook nor a stop leaves anything, and after a kill apt still installs the mirror's build.
# Tier: slow
. "$LIB/package-mirror.sh"
CACHE=/var/cache/apt/archives
hook() { echo "DPkg::$1 {\"$2\";};" >/etc/apt/apt.conf.d/hook; }
is_empty() { [ -z "$(find $CACHE -name '*.deb*')" ] || fail "the cache has $(ls $CACHE)"; }
is_unlocked() { apt-get check >/dev/null 2>&1; }
check() {
    build main app 1; build site app 1; use_mirror; plug
    cp "$file" $CACHE; wants "app: {ensure: present, source: $CACHE/${file##*/}}"
    applies; come_from site app; cmp "$file" "$CACHE/${file##*/}" || fail "the source has changed"
    if grep 'another build' out.txt; then fail "a needless warning"; fi
    drop app; quietly apt-get clean

    quietly apt-get -y --download-only install app; hook Post-Invoke "rm -f $CACHE/*.deb"
    carry app-1; applies site.tgz; come_from site app; is_empty; drop app

    hook Pre-Invoke "kill \$(cat /case/pid)"
    bash -c 'echo $$ >/case/pid; exec ccm apply site.tgz' >out.txt 2>&1
    come_from site app; is_empty; drop app

    # The hook waits until ccm is gone, and then keeps apt from installing.
    hook Pre-Invoke 'touch /case/begun; until [ -e /case/go ]; do sleep 0.1; done; exit 1'
    mkdir tmp; TMPDIR=$PWD/tmp ccm apply site.tgz >killed.txt 2>&1 &
    within 20 test -e /case/begun || fail "apt has not started"
    kill -9 $!; wait $! 2>/dev/null; touch /case/go; within 20 is_unlocked || fail "apt has not ended"
    rm -r tmp /etc/apt/apt.conf.d/hook
    add app; come_from main app
}
with apt
