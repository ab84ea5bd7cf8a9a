# A dry run replaces or removes large files. One has a terabyte, and one a line break in its name.
# Right: only files of equal size are read for a digest, and each name stays in its line.
mkdir tree /srv/tree; truncate -s 1T /srv/{replaced,removed,tree/huge}
echo new | tee tree/huge tree/$'two\nlines' >tree/equal; truncate -s 2M {,/srv/}tree/equal
manifest <<'END'
- file:
    - /srv/replaced: {ensure: present, content: new}
    - /srv/removed: {ensure: absent}
    - /srv/tree: {ensure: directory, source: tree, recurse: true}
END
applies m.yaml --noop --diff
[ "$(grep -cx -- "-$((1 << 40)) bytes" out.txt)" = 3 ] || fail "not three sizes: $(cat out.txt)"
[ "$(grep -c '^[-+]2097152 bytes, sha256 ' out.txt)" = 2 ] || fail "not two digests: $(cat out.txt)"
grep -qF '+++ /srv/tree/two?lines' out.txt || fail "the name is not in one line"
