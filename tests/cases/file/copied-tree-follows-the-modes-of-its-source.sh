# The source of a copied tree is closed to other users, and opened again. Then the copy gets a `mode`.
# Right: the copy is closed too, and only `mode` opens it again. Neither gives a warning.
. "$LIB/slips.sh"
mkdir -p tree/sub && touch tree/{tool,key,sub/note}
echo '- file: [/srv/tree: {ensure: directory, source: tree, recurse: true}]' | manifest
applies
chmod 755 tree/tool && chmod 600 tree/key && chmod 700 tree/sub
applies; lacks level=WARN
has_modes 755 /srv/tree/tool && has_modes 600 /srv/tree/key && has_modes 700 /srv/tree/sub
chmod 644 tree/key && chmod 755 tree/sub
stable; has_modes 600 /srv/tree/key && has_modes 700 /srv/tree/sub
chmod 600 /srv/tree/key && chmod 1777 /srv/tree/sub
echo '- file: [/srv/tree: {ensure: directory, source: tree, recurse: true, mode: "0644"}]' | manifest
applies; lacks level=WARN
has_modes 644 /srv/tree/key && has_modes 755 /srv/tree/sub
