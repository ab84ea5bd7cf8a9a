# A common overlay and a board's overlay both have /etc/modules.app. Later the board drops its version.
# Right: the later copy wins, and the run converges without a warning. Then the common file takes over.
. "$LIB/overlay-revisions.sh"
put overlay/etc/modules.app common; put board/etc/modules.app board; put board/etc/board
revision <<<"$copy
- file: [/: {alias: board, ensure: directory, source: board, recurse: true}]"
applies; stable; has_text /etc/modules.app board; ! grep -q conflict out.txt || fail "$(grep conflict out.txt)"
rm board/etc/modules.app; applies; has_text /etc/modules.app common; stable
