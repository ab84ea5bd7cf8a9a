# A file is deleted from a copied folder, to which a reload subscribes.
# Right: a dry run names the file. The run removes it and reloads once, and an undo brings it back.
. "$LIB/overlay-revisions.sh"
put conf/a.conf; put conf/debug.conf
revision <<'END'; applies
- file: [/etc/app.d: {ensure: directory, source: conf, recurse: true}]
- exec: [reload: {command: ls /etc/app.d >>/srv/loaded, provider: shell, refreshonly: true, subscribe: ["file#/etc/app.d/*"]}]
END
rm conf/debug.conf /srv/loaded
applies --noop m.yaml; there /etc/app.d/debug.conf; reports file#/etc/app.d/debug.conf
applies --undoable m.yaml; gone /etc/app.d/debug.conf; has_text /srv/loaded a.conf; stable
ends 0 ccm undo; there /etc/app.d/debug.conf
applies; gone /etc/app.d/debug.conf
