# Many files are updated with few descriptors, few free inodes, or little free space. Then they no longer fit.
# Right: each update succeeds. The last one fails, and leaves whole files only.
# Tier: slow
. "$LIB/copies.sh"
manifest <<<'- file: [/srv/www: {ensure: directory, source: www, recurse: true, purge: true}]'
mkdir /srv/www; quietly mount -t tmpfs -o mode=755,size=1m,nr_inodes=999 none /srv/www
update() { fill_tree www 20 2 "$*"; ends 0 "$@" ccm apply m.yaml; diff -r www /srv/www || fail "wrong copy with $*"; }
update prlimit --nofile=32; update prlimit --nofile=12
for room in nr_inodes=63 nr_inodes=90 nr_inodes=999,size=400k; do
    quietly mount -o "remount,$room" /srv/www; update env "ROOM=$room"
done
fill_tree www 20 9 more; refuses 4 'no space left'
[ -z "$(find /srv/www -name '*.ccm' -o -type f -empty)" ] || fail "a partial file stays"
