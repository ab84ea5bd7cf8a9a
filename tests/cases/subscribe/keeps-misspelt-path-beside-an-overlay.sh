# A subscription names a file that the overlay does not have.
# Right: the check refuses it, although the copy covers all of /.
. "$LIB/overlay-revisions.sh"
put overlay/etc/camera.conf fps=25
manifest <<'END'
- file: [/: {ensure: directory, source: overlay, recurse: true}]
- exec: [load: {command: "true", refreshonly: true, subscribe: ["file#/etc/camrea.conf"]}]
END
ends 1 ccm check m.yaml; grep -q camrea out.txt || fail "the check does not name the path"
