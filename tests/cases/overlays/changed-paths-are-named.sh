# A release changes one file of an overlay, adds one, and leaves a third alone.
# Right: the report, the log's line and the event name the two. The count stays as it is.
. "$LIB/overlay-revisions.sh"
need jq; put overlay/etc/app/changed; put overlay/etc/app/same; manifest <<<"$copy"; applies
put overlay/etc/app/changed new; put overlay/etc/app/added
applies --noop m.yaml; reports 'file#/ changed' /etc/app/changed /etc/app/added
ccm apply --noop --format json m.yaml | head -1 | jq -c .differences >got.txt
has_text got.txt '[{"action":"update","what":"2 paths"},{"action":"create","what":"/etc/app/added"},{"action":"write","what":"/etc/app/changed"}]'
applies --format report m.yaml; grep -qx 'changed  file#/  updated 2 paths' out.txt || fail "the line has changed: $(head -1 out.txt)"
reports created /etc/app/added; reports /etc/app/changed; ! grep -q /etc/app/same out.txt || fail "an unchanged file is named"
