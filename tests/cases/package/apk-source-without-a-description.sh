# The user upgrades all packages. One source is gone, and the index of the other has no description, so apk 2 does not list it.
# Right: the resource fails only once that source is gone too.
. "$LIB/package-mirror.sh"
check() {
    build main app 1; ln -s . "/srv/main/$(apk --print-arch)"
    quietly apk index --allow-untrusted -o index.gz "$file"
    { apk_signature index.gz; cat index.gz; } >/srv/main/APKINDEX.tar.gz
    printf '%s\n' '#/srv/old' '@edge /srv/gone/' >/etc/apk/repositories
    echo /srv/main >/etc/apk/repositories.d/main.list
    wants '"*": {ensure: latest}'; stable
    rm -r /srv/main; refused 'no source of packages'
}
with apk
