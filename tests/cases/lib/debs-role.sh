# The role `debs` in ./site, and ./devices with the status of this machine. It has dpkg and editor 1, and /srv/main is its mirror.
. "$LIB/apt.sh"
empty_apt
mkdir -p site devices; cp -r /checkout/examples/roles/debs site
ARCH=$(dpkg --print-architecture) deb main dpkg 1; deb main editor 1
quietly dpkg -i /srv/main/*.deb
cp /var/lib/dpkg/status devices/first.status

# fetches PACKAGE...: fills the pool from the sources of this machine.
fetches() { rm -rf devices/apt; cp -r /etc/apt devices/apt; ends 0 site/debs/fetch.sh devices "$@"; }
has_pool() { local got; got=$(cd site/debs/pool && echo *); [ "$got" = "$1" ] || fail "the pool has $got, not $1"; }
