# A trial changes one file of an overlay. An earlier command, like a package's script, overwrites another one.
# Right: the copy writes both. What the rehearsal has compared does not stand for the copy's turn.
. "$LIB/large-overlay.sh"
need systemctl
overlay 1 2; applies site; echo new >site/overlay/usr/share/p1/f1.conf
manifest site/manifest.yaml <<'END'
- exec: [upgrade: {provider: shell, command: "echo packaged >/srv/root/usr/share/p1/f2.conf", undo: "true"}]
- file: [/srv/root: {ensure: directory, source: overlay, recurse: true}]
END
applies --confirm-within 10m --allow-irreversible site; ends 0 ccm confirm; copied
