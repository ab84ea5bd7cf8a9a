# The root with the state directory is read-only. A revision drops a file there, first without --remount.
# Right: that retirement fails and stays due. With --remount it succeeds and is saved, and a converged run does not remount.
. "$LIB/retire.sh"
need strace
mount -t tmpfs none /case && cd /case || exit
mount -o remount,bind,ro / || { echo "needs a root that can be remounted"; exit 77; }
is_protected() { [ ! -w /etc ] || fail "the root stays writable"; }
revision <<<"$(files kept old)"; applies --remount / m.yaml; is_protected
stable; exits 1 grep level=WARN out.txt || fail "a converged run warns"

revision <<<"$(files kept)"; refuses 4 '--remount /'; there /srv/old
applies --remount / m.yaml; gone /srv/old; is_protected
exits 1 grep /srv/old /var/lib/ccm/sites || fail "the record is not saved"
ends 0 strace -f -o calls.txt -e trace=mount ccm apply --remount / m.yaml
exits 1 grep 'mount(' calls.txt || fail "a converged run remounts"

# Only the record changes: a file is handed over.
revision 'keep: ["file#/srv/kept"]' <<<"$(files kept)"; stable --remount / m.yaml; is_protected
revision <<<"$(files new)"; applies --remount / m.yaml; there /srv/{kept,new}
