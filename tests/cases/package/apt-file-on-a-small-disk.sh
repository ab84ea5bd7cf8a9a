# The disk with apt's cache has room for a package, but not for a copy of its file as well. The mirror has another build of its version.
# Right: the file is installed.
. "$LIB/package-mirror.sh"
check() {
    build main app 1; use_mirror; plug
    mkdir /srv/disk; quietly mount -t tmpfs -o size=5M none /srv/disk
    mkdir /srv/disk/cache; quietly mount --bind /srv/disk/cache /var/cache/apt/archives
    mkdir -p app/srv/disk; head -c 3M /dev/urandom >app/srv/disk/data; pack site app 1
    wants "$(from_file app)"
    converges; cmp app/srv/disk/data /srv/disk/data || fail "the file is not installed"
}
with apt
