# A copied folder has a sticky directory. Its author then closes that to other users.
# Right: the copy follows, since git and FAT never give a sticky source.
mkdir -p tree/drop
echo '- file: [/srv/tree: {ensure: directory, source: tree, recurse: true}]' | manifest
for mode in 1777 1770; do chmod $mode tree/drop; applies; has_modes $mode /srv/tree/drop; done
