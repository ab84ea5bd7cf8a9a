# A run with a journal replaces 40 files that have a subscriber. Halfway, another program flushes, and the power is cut.
# Right: the first files are new and the others old. The next run refreshes the subscriber, or an undo restores all files.
# Tier: slow
. "$LIB/ext4.sh"
card; files 40 old | manifest; applies; sync -f /srv
{ files 40 new; echo "- exec: [/bin/mkdir /run/reloaded: {refreshonly: true, subscribe: ['file#/srv/f1']}]"; } | manifest
killed 25 --undoable m.yaml; commit card; cut_power card
found=$(for n in $(seq 40); do printf '%s,' "$(cut -c1-3 /after/card/srv/f$n)"; done)
[[ $found =~ ^(new,)+(old,)+$ ]] || fail "after the cut: $found"
cp -a /after/card /case/second
mount --bind /after/card/srv /srv; mount --bind /after/card/var/lib /var/lib
applies; [ -d /run/reloaded ] || fail "the refresh is lost"
mount --bind /case/second/srv /srv; mount --bind /case/second/var/lib /var/lib
ends 0 ccm undo; has_files 40 old
