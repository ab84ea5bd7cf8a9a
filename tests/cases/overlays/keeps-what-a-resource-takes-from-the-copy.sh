# A script of an overlay has its own resource without `mode`, as in the manual. Another file has one without `source`.
# Right: the script is executable, and the other file has the overlay's content and refreshes its subscriber.
. "$LIB/overlay-revisions.sh"
put overlay/etc/app/start; chmod 755 overlay/etc/app/start; put overlay/etc/app/conf one
revision <<END; applies
- file: [/etc/app/start: {source: overlay/etc/app/start, parents: true}]
$copy
- file: [/etc/app/conf: {ensure: present}]
- exec: [cp /etc/app/conf /srv/loaded: {refreshonly: true, subscribe: [file#/etc/app/conf]}]
END
[ -x /etc/app/start ] || fail "the script is not executable"
put overlay/etc/app/conf two; applies; has_text /srv/loaded two; stable
