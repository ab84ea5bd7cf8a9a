# A program watches a folder for finished files, and a run creates 20 there.
# Right: it hears of each file once, and of no other name.
# Tier: slow
. "$LIB/ext4.sh"
need inotifywait
card; files 20 new | manifest
inotifywait -m -e close_write --format %f /srv >events.txt 2>watch.txt &
within 10 grep -q established watch.txt || fail "setup: the watch has not begun"
applies; touch /srv/last; within 10 grep -qx last events.txt || fail "no event has come"
has_text events.txt "$(printf '%s\n' f{1..20} last)"
