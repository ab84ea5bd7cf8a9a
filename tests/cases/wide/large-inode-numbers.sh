# An overlay with xino gives the files of its lower layer inode numbers above 32 bits.
# Right: they are read, listed, changed and purged as any file, and the undo brings them back.
mkdir lower top source /srv/merged
mount -t tmpfs none lower; mount -t tmpfs none top
mkdir top/upper top/work lower/copy lower/tree
for name in conf copy/stale tree/leaf; do echo old >lower/$name; done
echo new >source/fresh
quietly mount -t overlay -o "lowerdir=$PWD/lower,upperdir=$PWD/top/upper,workdir=$PWD/top/work,xino=on" overlay /srv/merged
number=$(stat -c %i /srv/merged/conf)
[ ${#number} -gt 10 ] || fail "set-up: the inode number is $number"
manifest <<EOF
- line: [/srv/merged/conf: {ensure: present, line: new}]
- file:
    - /srv/merged/copy: {ensure: directory, source: $PWD/source, recurse: true, purge: true}
    - /srv/merged/tree: {ensure: directory, recurse: true, owner: daemon}
EOF
applies --undoable m.yaml; stable
has_text /srv/merged/conf $'old\nnew'
[ "$(ls /srv/merged/copy)" = fresh ] || fail "the copy has: $(ls /srv/merged/copy)"
[ "$(stat -c %U /srv/merged/tree/leaf)" = daemon ] || fail "the owner stays"
ends 0 ccm undo
quietly diff -r lower /srv/merged
[ "$(stat -c %U /srv/merged/tree/leaf)" = root ] || fail "the owner is not back"
