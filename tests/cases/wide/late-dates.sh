# A file, its directory and the members of two archives are dated 2040, past what 32 bits count.
# Right: the file is changed and restored as any other, and the members keep their date.
need tar zip
date=2208988800
mkdir /srv/late packed; echo old >/srv/late/conf; echo member >packed/member
touch -d @$date /srv/late/conf /srv/late packed/member
tar -cf late.tar packed; zip -qr late.zip packed
manifest <<EOF
- file:
    - /srv/late/conf: {ensure: present, content: new}
    - /srv/late/other: {ensure: present, source: $PWD/packed/member}
- archive:
    - /srv/late.tar: {ensure: present, url: $PWD/late.tar, owner: root, group: root, extract_parent: /srv/tar, creates: /srv/tar/packed/member}
    - /srv/late.zip: {ensure: present, url: $PWD/late.zip, owner: root, group: root, extract_parent: /srv/zip, creates: /srv/zip/packed/member}
EOF
applies --undoable m.yaml; stable
has_text /srv/late/conf new; has_text /srv/late/other member
for member in /srv/{tar,zip}/packed/member; do
    [ "$(stat -c %Y "$member")" = $date ] || fail "$member is dated $(stat -c %y "$member")"
done
touch -d @$date /srv/late
ends 0 ccm undo
has_text /srv/late/conf old
[ ! -e /srv/late/other ] && [ ! -e /srv/tar ] || fail "the undo has left: $(ls /srv /srv/late)"
