# A tarball with two files is applied to a Debian disk, whose lists and mirror have other builds of their versions.
# Right: the disk gets the files, and its cache keeps no copy.
. "$LIB/package-mirror.sh"
check() {
    for source in main site; do build $source app 1 Depends lib; build $source lib 1; done
    use_mirror; plug; carry app-1 lib-1
    mkdir /run/{upper,work} disk
    mount -t overlay overlay -o lowerdir=/,upperdir=/run/upper,workdir=/run/work disk || { echo "needs overlayfs"; exit 77; }
    applies site.tgz --root disk; has_text disk/opt/app 'site 1'; has_text disk/opt/lib 'site 1'
    [ -z "$(find disk/var/cache/apt -name '*_1-1_all.deb*')" ] || fail "a copy is left"
    stable site.tgz --root disk
}
with apt
