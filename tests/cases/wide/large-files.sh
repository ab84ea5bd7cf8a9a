# A tree has sparse files of 3 GiB, which a 32-bit offset cannot hold. The second round has a kernel without statx.
# Right: `creates`, `mode`, the owner of the tree, `purge` and `force` treat them as any file, and so does the undo.
# Tier: system
need strace
mkdir source; echo new >source/small
manifest <<EOF
- exec: [make: {command: touch /srv/ran, creates: /srv/tree/large}]
- file:
    - /srv/tree/large: {ensure: present, mode: "0600"}
    - /srv/tree: {ensure: directory, recurse: true, owner: daemon}
EOF
manifest remove.yaml <<EOF
- file:
    - /srv/copy: {ensure: directory, source: $PWD/source, recurse: true, purge: true}
    - /srv/tree: {ensure: absent, force: true}
EOF
round() {
    mkdir -p /srv/tree /srv/copy
    truncate -s 3G /srv/tree/large /srv/copy/large
    ends 0 "$@" ccm apply --undoable m.yaml
    [ "$(stat -c '%a %U %s' /srv/tree/large)" = "600 daemon $((3 << 30))" ] || fail "after the run: $(ls -l /srv/tree)"
    [ ! -e /srv/ran ] || fail "creates has not seen the file"
    stable
    ends 0 "$@" ccm undo
    [ "$(stat -c '%a %U %s' /srv/tree/large)" = "644 root $((3 << 30))" ] || fail "after the undo: $(ls -l /srv/tree)"
    ends 0 "$@" ccm apply remove.yaml
    [ ! -e /srv/tree ] && [ ! -e /srv/copy/large ] || fail "a large file stays"
    has_text /srv/copy/small new
    stable remove.yaml
}
round
round strace -f -A -o calls -e trace=statx -e inject=statx:error=ENOSYS
grep -q INJECTED calls || fail "set-up: statx was not called"
