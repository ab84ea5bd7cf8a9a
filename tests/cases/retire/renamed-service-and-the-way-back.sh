# A new tarball renames a service that has a port. Then the old tarball is applied again.
# Right: each run frees the port first, so it succeeds at once, also with --undo-on-failure.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/systemd.sh"
need busybox; boot_with_journal
release() {
    mkdir "$1"; TO=$1/manifest.yaml revision <<END
- file:
    - /etc/systemd/system/$1.service:
        content: "[Service]\nExecStart=$(command -v busybox) httpd -f -p 127.0.0.1:8123 -h /srv\n[Install]\nWantedBy=multi-user.target\n"
- service: [$1: {enable: true}]
END
    tar -czf "$1.tar.gz" -C "$1" .
}
replaces() {
    applies --undo-on-failure "$1.tar.gz"
    systemctl -q is-active "$1" || fail "$1 does not run"
    ! systemctl -q is-active "$2" || fail "$2 still runs"
    gone /etc/systemd/system/{,multi-user.target.wants/}"$2.service"
}
release station; release basics
applies station.tar.gz
replaces basics station
replaces station basics
stable station.tar.gz
