# One file moves from its own resource into the overlay. Another gets its own resource, as the manual advises. Later both are deleted.
# Right: the move changes nothing, and both files are retired.
. "$LIB/overlay-revisions.sh"
put overlay/etc/motd.app; put overlay/etc/out.conf; put ./in.conf
revision <<<"- file: [/etc/in.conf: {source: in.conf}]
$copy"; applies
mv in.conf overlay/etc/
revision <<<"- file: [/etc/out.conf: {source: overlay/etc/out.conf}]
$copy"; stable
rm overlay/etc/{in,out}.conf; revision <<<"$copy"; applies
gone /etc/in.conf /etc/out.conf
