# A run creates a file, which becomes huge and sparse before the run ends.
# Right: neither the run nor its undo reads the file.
manifest <<'END'
- file: {name: /srv/image, ensure: present, content: header}
- exec: {name: truncate -s 8T /srv/image, undo: "true"}
END
applies m.yaml --undoable
ends 0 ccm undo --diff; [ ! -e /srv/image ] || fail "the file stays"
