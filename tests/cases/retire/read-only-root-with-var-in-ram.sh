# The root is read-only, and /var is RAM. The machine boots between two revisions.
# Right: with --remount the record is on the disk, so the dropped file goes.
. "$LIB/retire.sh"
mount -t tmpfs none /case && cd /case && mount -t tmpfs none /var || exit
mount -o remount,bind,ro / || { echo "needs a root that can be remounted"; exit 77; }
revision <<<"$(files kept old)"; applies --remount / m.yaml
umount /var && mount -t tmpfs none /var
revision <<<"$(files kept)"; applies --remount / m.yaml; gone /srv/old; there /srv/kept
[ ! -w /etc ] || fail "the root stays writable"
