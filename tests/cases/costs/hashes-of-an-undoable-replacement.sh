# A run with a journal replaces a program of 2 MB.
# Right: it hashes the old and the new content once each, and an undo still notices an edit.
# Tier: slow
. "$LIB/instructions.sh"
one_hash; echo 1 >/srv/small; blob /srv/large
for name in small large; do
    tr 1 2 </srv/$name >$name; echo "- file: [/srv/$name: {source: $name}]" | manifest $name.yaml
done
counted ccm apply --undoable small.yaml; base=$count
counted ccm apply --undoable large.yaml; cmp large /srv/large || fail "wrong content"
count=$((count - base)); echo "$count $hash"; hashes 27 "the replacement"
tr 2 3 <large >/srv/large
ends 1 ccm undo; grep -q 'have changed since' out.txt || fail "$(tail -1 out.txt)"
