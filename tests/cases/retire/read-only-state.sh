# The state directory has become read-only, and /srv is on another disk.
# Right: a run that had to change the record warns and succeeds. What it could not record is never removed.
. "$LIB/retire.sh"
mount -t tmpfs none /case && cd /case && mount -t tmpfs -o mode=755 none /srv || exit
revision <<<"$(files kept old)"; applies
mount -o remount,bind,ro / || { echo "needs a root that can be remounted"; exit 77; }
revision <<<"$(files kept unsaved)"; applies; gone /srv/old; reports level=WARN /var/lib/ccm/sites
# The record still has the old file, but this is not what the site wrote.
echo mine >/srv/old
revision <<<"$(files kept)"; applies; there /srv/{kept,unsaved}; has_text /srv/old mine
