# One tarball with three package files that need each other. For use within `with`.
. "$LIB/package-mirror.sh"

# check: the files are installed without lists, with a mirror that has other builds of their versions, and with its lists alone.
check() {
    use_mirror; build_three site; in_each_order
    build_three main; plug; in_each_order
    unplug; in_each_order
}
# build_three SOURCE: app needs lib, and lib and core need each other.
build_three() { build "$1" app 1 Depends lib 1; build "$1" lib 1 Depends core; build "$1" core 1 Depends lib; }
in_each_order() { installs app-1 lib-1 core-1; installs core-1 lib-1 app-1; installs lib-1 app-1 core-1; }
installs() {
    carry "$@"; applies site.tgz; come_from site app lib core
    stable site.tgz
    drop app lib core
}
