# A site has a text file named ._notes, an archive with the metadata of a Mac, a submodule elsewhere, and an empty source to purge with.
# Right: the text is copied, `archive` unpacks as tar does, and the folder is emptied. An error page named .tgz is refused.
. "$LIB/packing.sh"
mkdir -p site/{files,empty,theme} share /srv/old; echo text | tee site/files/{notes,._notes} share/photo >/srv/old/file
printf '[submodule "theme"]\n\tpath = theme\n\turl = ../theme\n' >site/.gitmodules
apple_double share/photo; tar czf site/share.tgz share
manifest site/manifest.yaml <<'END'
- file:
    - /srv/files: {ensure: directory, source: files, recurse: true}
    - /srv/old: {ensure: directory, source: empty, recurse: true, purge: true}
- archive: [/srv/share.tgz: {ensure: present, url: share.tgz, extract_parent: /srv/new}]
END
tar czf site.tgz site; applies site.tgz
[ -e /srv/files/._notes ] && [ -e /srv/new/share/._photo ] && [ ! -e /srv/old/file ] || fail "wrong files: $(find /srv -type f)"
echo 'Service unavailable' >page.tgz; refuses 1 gzip page.tgz
