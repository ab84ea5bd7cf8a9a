# Two jobs publish at once: the same record beside a roll-out, the same record without stages, and different records.
# Right: the same content never conflicts, though each job signs with its own version. Other content can only stop a job with that error.
# Tier: slow
. "$LIB/two-publishers.sh"
server; starts_with a b
rolls_out; meanwhile 'a b' two; theirs=$(revision b); reports a good; reports b good
finishes 0 '2 of 2 current'; gets b two
[ "$(revision b)" = "$theirs" ] || fail "b has gone back to an older version"

names=(a b c d e f g h)
starts_with "${names[@]}"; cp mesh.yaml clone/
# race TEXT TEXT: two jobs publish these revisions at once. Their exit codes are $ours and $theirs.
race() {
    offer "$1"; (cd clone && offer "$2")
    (cd clone && exec ccm mesh publish FLEET "${KEY[@]}" >../theirs.txt 2>&1) & other=$!
    ccm mesh publish FLEET "${KEY[@]}" >ours.txt 2>&1; ours=$?
    wait $other; theirs=$?
}
race same same
[ "$ours $theirs" = '0 0' ] || fail "$(tail -qn1 ours.txt theirs.txt)"
for name in a h; do gets $name same; done
stores; exits 1 grep -w published out.txt || fail "the bucket is not complete"
has_no_unused_chunks

race left right
for job in "ours $ours" "theirs $theirs"; do
    [ "${job#* }" = 0 ] || grep -q 'somebody else has changed' "${job% *}.txt" || fail "$job: $(tail -1 "${job% *}.txt")"
done
has_no_unused_chunks
