# Applies a tarball with a package in it; the server of the sources cannot be reached.
# Right: the package is installed.
# Tier: slow
. "$LIB/package-managers.sh"
check() {
    sed -i -E 's#(copy:|file://)?/srv/main#http://127.0.0.1:9#' /etc/{apt/sources.list,yum.repos.d/*,apk/repositories,opkg/*} 2>/dev/null
    pack local app 1; mkdir files; cp "$file" files/
    [ "$manager" = dnf ] || hold=', hold: true'
    packages "app: {ensure: present, source: files/${file##*/}$hold}" | manifest manifest.yaml
    tar czf site.tgz manifest.yaml files; rm -r files /srv/local
    applies site.tgz; has app || fail "not installed"
    stable site.tgz
}
with apt dnf apk opkg
