# A site with `retire` copies 10,000 files, and later deletes one.
# Right: that file goes. A converged run writes no state, and needs at most 4 MiB more than without `retire`.
# Tier: slow
. "$LIB/overlay-revisions.sh"
need /usr/bin/time
for folder in {100..199}; do mkdir -p overlay/srv/www/$folder; for file in {100..199}; do echo $file >overlay/srv/www/$folder/$file; done; done
revision <<<"$copy"; manifest plain.yaml <<<"$copy"; applies
rm overlay/srv/www/150/150; applies; gone /srv/www/150/150
state() { find /var/lib/ccm -type f -printf '%p %i %T@\n'; }; before=$(state)
peak() { /usr/bin/time -f %M -o peak.txt ccm apply "$1" >/dev/null 2>&1 && cat peak.txt; }
with=$(peak m.yaml); [ "$(state)" = "$before" ] || fail "a converged run writes its state"
without=$(peak plain.yaml); [ $((with - without)) -le 4096 ] || fail "$with KiB, against $without without retire"
