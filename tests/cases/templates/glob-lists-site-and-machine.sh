# Copies the site's *.sh files, and deletes the machine's *.old files.
# Right: only those files change, a dry run names them, and an undo brings them back. A misspelt folder of the site is an error.
mkdir files /srv/{bin,etc}; touch files/{b.sh,a.sh,.hidden.sh,notes} /srv/etc/keep; echo old >'/srv/etc/a b.old'
manifest <<'M'
- file:
    - "/srv/bin/{{ last(split(Item, '/')) }}": {each: "{{ glob('files/*.sh') }}", ensure: present, source: "{{ Item }}"}
    - "{{ Item }}": {each: "{{ glob('/srv/etc/*.old') }}", ensure: absent}
    - /srv/list: {ensure: present, content: "{{ join(glob('files/*.sh'), ' ') }} {{ len(glob('/srv/none/*')) }}"}
- exec: [/bin/true: {refreshonly: true, subscribe: ["file#/srv/etc/*.old"], undo: /bin/true}]
M
echo '  strict: true' >>m.yaml
applies --noop m.yaml; grep -qF 'a b.old' out.txt || fail "the dry run does not name the file"
ends 0 ccm check m.yaml
applies --undoable m.yaml; has_text /srv/list 'files/a.sh files/b.sh 0'
[ "$(ls -A /srv/bin | paste -sd " ") $(ls /srv/etc)" = 'a.sh b.sh keep' ] || fail "wrong files"
stable; ends 0 ccm undo; has_text '/srv/etc/a b.old' old
sed -i 's,files/,fiels/,' m.yaml; refuses 1 fiels
