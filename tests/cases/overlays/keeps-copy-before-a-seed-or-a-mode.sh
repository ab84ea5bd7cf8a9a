# A command reads a copied file before a later `file` gives it a mode. Later still come seeds, and the overlay of another board.
# Right: the copy writes all these files at its own turn, and updates them.
. "$LIB/overlay-revisions.sh"
put defaults/app/b default; put board/etc/app/c board
manifest <<END
$copy
- exec: [cp /etc/app/key /srv/seen: {creates: /srv/seen}]
- file:
    - /etc/app/key: {ensure: present, mode: "0600"}
    - /etc/app/a: {content: default, replace: false}
    - /etc: {ensure: directory, source: defaults, recurse: true, replace: false}
    - /: {ensure: directory, source: board, recurse: true, alias: board, control: {if: "fileExists('/dev/radio')"}}
END
for text in one two; do
    for name in key a b c; do put overlay/etc/app/$name $text; done
    applies; stable; for name in key a b c; do has_text /etc/app/$name $text; done
done
has_text /srv/seen one
