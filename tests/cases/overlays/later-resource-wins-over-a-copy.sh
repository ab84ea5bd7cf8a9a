# Two paths of an overlay get other content from later resources: a template and a link.
# Right: the copy leaves them alone, so the run converges without a warning.
. "$LIB/overlay-revisions.sh"
put overlay/etc/app/name common; put overlay/etc/app/other; point overlay/etc/app/mode slow
manifest <<END
$copy
- file: [/etc/app/name: {content: "board-{{ 7 }}"}]
- link: [/etc/app/mode: {target: fast}]
END
applies; stable; ! grep -q conflict out.txt || fail "$(grep conflict out.txt)"
has_text /etc/app/name board-7; there /etc/app/other; [ "$(readlink /etc/app/mode)" = fast ] || fail "the overlay's link wins"
