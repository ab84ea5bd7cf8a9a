# A revision drops what it had in a folder, and purges that folder without a source.
# Right: files and links are not reported. Subfolders, their files and `keep` are.
. "$LIB/since.sh"
purge='file: {name: /srv/d, ensure: directory, purge: true, keep: [kept]}'
drops 'file: {name: /srv/d/a, content: x}, link: {name: /srv/d/l, target: a}' "$purge"
drops 'file: {name: /srv/d/kept, content: x}' "$purge" file#/srv/d/kept
drops 'file: {name: /srv/d/sub, ensure: directory}' "$purge" file#/srv/d/sub
drops 'file: {name: /srv/d/sub/a, content: x}' "$purge" file#/srv/d/sub/a
