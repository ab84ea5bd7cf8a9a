# A program of 7 MB is upgraded twice. The first undo writes a new file, with another inode.
# Right: the second undo does not take that for an edit.
for version in 1 2 3; do head -c 7M /dev/urandom >app$version; done; cp app1 /srv/app
for version in 2 3; do manifest <<<"- file: [/srv/app: {ensure: present, source: app$version}]"; applies m.yaml --undoable; done
for version in 2 1; do ends 0 ccm undo; cmp -s app$version /srv/app || fail "version $version is not back"; done
